// The machine as the program sees it: seeded randomness, two processors, and the calls that it lacks.
#include "machine.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "messages.h"
#include "tracee.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/types.h>

#ifndef SYS_futex_waitv
#define SYS_futex_waitv 449
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#endif

// With one processor, runtimes would start no worker threads.
enum { PROCESSOR_MASK = 0x3, MAX_RANDOM_BYTES = 1 << 20 };

static uint64_t entropy;

// SplitMix64 (Steele, Lea and Flood, 2014).
uint64_t next_random(uint64_t *state) {
  uint64_t z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}

void seed_entropy(uint64_t seed) { entropy = next_random(&seed); }

uint64_t next_entropy(void) { return next_random(&entropy); }

bool poke_random(const Thread *thread, Address address, size_t length) {
  unsigned char *bytes = malloc(length + 1);
  for (size_t i = 0; i < length; i++) bytes[i] = next_entropy();
  bool is_valid = length == 0 || poke(thread, address, bytes, length);
  free(bytes);
  return is_valid;
}

void answer_random(Thread *thread, Address address, size_t length) {
  if (length > MAX_RANDOM_BYTES) length = MAX_RANDOM_BYTES;
  answer(thread, poke_random(thread, address, length) ? (int64_t)length : -EFAULT);
}

PROTOTYPE(getrandom, Address buf, size_t buflen, unsigned flags);

static void on_getrandom(Thread *thread) {
  struct getrandom_args args = getrandom_args(thread);
  answer_random(thread, args.buf, args.buflen);
}

PROTOTYPE(sched_getaffinity, pid_t pid, unsigned cpusetsize, Address mask);

static void on_getaffinity(Thread *thread) {
  struct sched_getaffinity_args args = sched_getaffinity_args(thread);
  uint64_t mask = PROCESSOR_MASK;
  if (args.cpusetsize < sizeof mask) return answer(thread, -EINVAL);
  answer(thread, poke(thread, args.mask, &mask, sizeof mask) ? (int64_t)sizeof mask : -EFAULT);
}

static void on_setaffinity(Thread *thread) { answer(thread, 0); }

PROTOTYPE(getcpu, Address cpu, Address node);

static void on_getcpu(Thread *thread) {
  struct getcpu_args args = getcpu_args(thread);
  poke(thread, args.cpu, &(unsigned){0}, sizeof(unsigned));
  poke(thread, args.node, &(unsigned){0}, sizeof(unsigned));
  answer(thread, 0);
}

PROTOTYPE(sysinfo, Address info);

static void on_sysinfo(Thread *thread) {
  struct sysinfo real, shown;
  sysinfo(&real);
  memset(&shown, 0, sizeof shown);
  shown.uptime = monotonic_time() / SECOND;
  shown.totalram = shown.freeram = real.totalram;
  shown.mem_unit = real.mem_unit;
  answer(thread, poke(thread, sysinfo_args(thread).info, &shown, sizeof shown) ? 0 : -EFAULT);
}

PROTOTYPE(socket, int domain, int type, int protocol);

static void on_socket(Thread *thread) {
  if (socket_args(thread).domain == AF_UNIX) return;
  report_limit("no-network");
  answer(thread, -EAFNOSUPPORT);
}

// The peer could be outside the simulation, such as the C library's name service cache. Socket pairs do work.
static void on_connect(Thread *thread) { answer(thread, -ECONNREFUSED); }

static void on_unsupported(Thread *thread) {
  report_limit(thread->call == SYS_timer_create ? "timer-create"
               : thread->call == SYS_mq_open    ? "mq-open"
               : thread->call == SYS_ptrace     ? "ptrace"
                                                : "sigqueue");
  answer(thread, -ENOSYS);
}

// Calls that not every Linux has, so that programs have a fallback.
static void on_optional(Thread *thread) { answer(thread, -ENOSYS); }

const Call machine_calls[] = {
    {SYS_getrandom, on_getrandom},
    {SYS_sched_getaffinity, on_getaffinity},
    {SYS_sched_setaffinity, on_setaffinity},
    {SYS_getcpu, on_getcpu},
    {SYS_sysinfo, on_sysinfo},
    {SYS_timer_create, on_unsupported},
    {SYS_mq_open, on_unsupported},
    {SYS_ptrace, on_unsupported},
    {SYS_rt_sigqueueinfo, on_unsupported},
    {SYS_rt_tgsigqueueinfo, on_unsupported},
    {SYS_rseq, on_optional},
    {SYS_io_uring_setup, on_optional},
    {SYS_futex_waitv, on_optional},
    {SYS_pidfd_open, on_optional},
    {SYS_io_setup, on_optional},
    {SYS_openat2, on_optional},
    {SYS_preadv2, on_optional},
    {SYS_pwritev2, on_optional},
    {SYS_copy_file_range, on_optional},
    {SYS_vmsplice, on_optional},
    {SYS_tee, on_optional},
    {SYS_adjtimex, on_optional},
    {SYS_clock_adjtime, on_optional},
    {SYS_perf_event_open, on_optional},
    {0},
};

const Call no_network_calls[] = {{SYS_socket, on_socket}, {SYS_connect, on_connect}, {0}};
