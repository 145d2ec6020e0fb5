/* Makes the shared memory of PostgreSQL end with its processes. Otherwise it stays on the machine if they are killed.
 */
#define _GNU_SOURCE
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

static int created = -1;

int shmget(key_t key, size_t size, int flags) {
  int segment = syscall(SYS_shmget, key, size, flags);
  if (flags & IPC_EXCL) created = segment;
  return segment;
}

/* Linux keeps a removed segment while it is attached. A server also attaches those of others, to examine them. */
void *shmat(int segment, const void *address, int flags) {
  void *attached = (void *)syscall(SYS_shmat, segment, address, flags);
  if (segment == created) shmctl(segment, IPC_RMID, 0);
  return attached;
}

/* Only the single processes of initdb use these, and none opens a name twice. */
int shm_open(const char *name, int flags, mode_t mode) {
  (void)flags, (void)mode;
  return memfd_create(name, MFD_CLOEXEC);
}

int shm_unlink(const char *name) {
  (void)name;
  return 0;
}
