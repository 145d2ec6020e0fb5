// The machine as the program sees it: seeded randomness, two processors, and the calls that it lacks.
#include "machine.h"

#include "arguments.h"
#include "clocks.h"
#include "deadline.h"
#include "messages.h"
#include "sockets.h"
#include "tracee.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/types.h>
#include <unistd.h>

#ifndef SYS_futex_waitv
#define SYS_futex_waitv 449
#endif
#ifndef SYS_futex_wait
#define SYS_futex_wait 455
#endif
#ifndef SYS_openat2
#define SYS_openat2 437
#endif

enum { PROCESSOR_MASK = (1 << PROCESSORS) - 1, MAX_RANDOM_BYTES = 32 << 20 };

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

void answer_random(Thread *thread, const struct iovec *parts, size_t count) {
  int64_t total = 0;
  for (const struct iovec *part = parts; part < parts + count; part++) {
    size_t room = MAX_RANDOM_BYTES - total, length = part->iov_len < room ? part->iov_len : room;
    if (!poke_random(thread, (Address)part->iov_base, length)) return answer(thread, total ? total : -EFAULT);
    total += length;
  }
  answer(thread, total);
}

PROTOTYPE(getrandom, Address buf, size_t buflen, unsigned flags);

static void on_getrandom(Thread *thread) {
  struct getrandom_args args = getrandom_args(thread);
  // The kernel knows which flags are valid.
  if (args.flags && syscall(SYS_getrandom, NULL, 0, args.flags) < 0) return answer(thread, -errno);
  answer_random(thread, &(struct iovec){(void *)args.buf, args.buflen}, 1);
}

PROTOTYPE(sched_getaffinity, pid_t pid, unsigned cpusetsize, Address mask);

// Also for sched_setaffinity. The mask is only remembered, since all threads really share one processor.
static void on_affinity(Thread *thread) {
  struct sched_getaffinity_args args = sched_getaffinity_args(thread);
  Thread *target = args.pid ? thread_with_id(args.pid) : thread;
  if (!target) return answer(thread, -ESRCH);
  uint64_t mask = PROCESSOR_MASK & ~target->excluded_processors;
  if (thread->call == SYS_sched_getaffinity) {
    if (args.cpusetsize == 0 || args.cpusetsize % sizeof mask) return answer(thread, -EINVAL);
    return answer(thread, poke(thread, args.mask, &mask, sizeof mask) ? (int64_t)sizeof mask : -EFAULT);
  }
  if (!peek(thread, args.mask, &mask, 1)) return answer(thread, -EFAULT);
  if (args.cpusetsize == 0 || !(mask & PROCESSOR_MASK)) return answer(thread, -EINVAL);
  target->excluded_processors = ~mask;
  answer(thread, 0);
}

PROTOTYPE(getcpu, Address cpu, Address node);

static void on_getcpu(Thread *thread) {
  struct getcpu_args args = getcpu_args(thread);
  poke(thread, args.cpu, &(unsigned){__builtin_ctz(~thread->excluded_processors)}, sizeof(unsigned));
  poke(thread, args.node, &(unsigned){0}, sizeof(unsigned));
  answer(thread, 0);
}

PROTOTYPE(sysinfo, Address info);

static void on_sysinfo(Thread *thread) {
  struct sysinfo shown;
  memset(&shown, 0, sizeof shown);
  shown.uptime = monotonic_time() / SECOND;
  // Servers size their caches by it, so it is the same on every machine.
  shown.totalram = shown.freeram = 8UL << 30;
  shown.mem_unit = 1;
  answer_with(thread, sysinfo_args(thread).info, &shown, sizeof shown);
}

static void on_socket(Thread *thread) {
  if (socket_args(thread).domain == AF_UNIX) return;
  report_limit("no-network");
  answer(thread, -EAFNOSUPPORT);
}

// The peer could be outside the simulation, such as the C library's name service cache. Socket pairs do work.
static void on_connect(Thread *thread) { answer(thread, -ECONNREFUSED); }

static void on_unsupported(Thread *thread) {
  report_limit(thread->call == SYS_mq_open    ? "mq-open"
               : thread->call == SYS_ptrace   ? "ptrace"
               : thread->call == SYS_io_setup ? "linux-aio"
                                              : "rare-call");
  answer(thread, -ENOSYS);
}

// Calls that runtimes try at their start. Older kernels and containers lack them too, so there is a fallback.
static void on_optional(Thread *thread) { answer(thread, -ENOSYS); }

const Call machine_calls[] = {
    {SYS_getrandom, on_getrandom},
    {SYS_sched_getaffinity, on_affinity},
    {SYS_sched_setaffinity, on_affinity},
    {SYS_getcpu, on_getcpu},
    {SYS_sysinfo, on_sysinfo},
    {SYS_mq_open, on_unsupported},
    {SYS_ptrace, on_unsupported},
    {SYS_rseq, on_optional},
    {SYS_io_uring_setup, on_optional},
    {SYS_futex_wait, on_unsupported},
    {SYS_futex_waitv, on_unsupported},
    {SYS_io_setup, on_unsupported},
    {SYS_openat2, on_optional},
    {SYS_vmsplice, on_unsupported},
    {SYS_tee, on_unsupported},
    {SYS_adjtimex, on_unsupported},
    {SYS_clock_adjtime, on_unsupported},
    {SYS_perf_event_open, on_optional},
    {0},
};

const Call no_network_calls[] = {{SYS_socket, on_socket}, {SYS_connect, on_connect}, {0}};
