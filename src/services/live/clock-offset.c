/* A library, loaded before the C library, that adds an offset to the time of day. Monotonic clocks, which timeouts
   use, stay correct. libfaketime has more functions, but deadlocks with jemalloc, and therefore with Redis. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile long long *offset_micros;

__attribute__((constructor)) static void map_offset(void) {
  const char *path = getenv("CAPCHECK_CLOCK");
  int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return;
  void *mapped = mmap(0, 8, PROT_READ, MAP_SHARED, file, 0);
  if (mapped != MAP_FAILED) offset_micros = mapped;
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = syscall(SYS_clock_gettime, clock, now);
  if (result != 0 || !offset_micros || (clock != CLOCK_REALTIME && clock != CLOCK_REALTIME_COARSE)) return result;
  long long nanos = now->tv_sec * 1000000000LL + now->tv_nsec + *offset_micros * 1000;
  now->tv_sec = nanos / 1000000000;
  now->tv_nsec = nanos % 1000000000;
  return 0;
}
