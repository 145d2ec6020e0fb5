/* Derives the C library's other clocks from `clock_gettime`, for a library that replaces it. */
#define _GNU_SOURCE
#include <sys/time.h>
#include <time.h>

/* The header declares that `now` is never NULL, which Linux allows. Under that name, the compiler would drop the check.
 */
int time_of_day(struct timeval *now, struct timezone *zone) __asm__("gettimeofday");

int time_of_day(struct timeval *now, struct timezone *zone) {
  if (zone) *zone = (struct timezone){0};
  if (!now) return 0;
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  now->tv_sec = exact.tv_sec;
  now->tv_usec = exact.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *seconds) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  if (seconds) *seconds = exact.tv_sec;
  return exact.tv_sec;
}
