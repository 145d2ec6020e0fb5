import { execFileSync } from 'node:child_process';

/** C code that derives the C library's other clocks from `clock_gettime`, for a library that replaces it. */
export const DERIVED_CLOCKS = `
int gettimeofday(struct timeval *restrict now, void *restrict zone) {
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
`;

/** Compiles C code to a library for `LD_PRELOAD`. */
export function compileLibrary(source: string, path: string): void {
  const flags = ['-shared', '-fPIC', '-O2', '-x', 'c', '-', '-o', path, '-ldl'];
  execFileSync('cc', flags, { input: source, stdio: ['pipe', 'ignore', 'pipe'] });
}
