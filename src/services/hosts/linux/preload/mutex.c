// Preloaded into the programs of a host. A thread that checks a condition under a mutex in a loop makes no system call,
// and if it also counts, as MongoDB's do, c/spin.c cannot prove that it spins. So it sleeps after many unlocks in a
// row.
#define _GNU_SOURCE
#include "../c/shared.h"

#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>

typedef int Unlock(pthread_mutex_t *);

// Its second name in the GNU C library, whose dlsym() may allocate memory, and so unlock a mutex.
extern Unlock __pthread_mutex_unlock __attribute__((weak));

// The C library's function would be a cancellation point, and could change errno.
static void sleep_briefly(void) {
  static const struct timespec DURATION = {0, 500000};
  long call = SYS_nanosleep;
  __asm__ volatile("syscall" : "+a"(call) : "D"(&DURATION), "S"(0L) : "rcx", "r11", "memory");
}

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
  static Unlock *unlock = __pthread_mutex_unlock;
  if (!unlock) unlock = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
  int result = unlock(mutex);
  if (--((Shared *)SHARED)->unlocks_left < 0) sleep_briefly();
  return result;
}
