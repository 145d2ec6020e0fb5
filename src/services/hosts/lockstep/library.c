/* A library, loaded before the C library, that makes a server deterministic. Its clocks, timers, random numbers and
   process ids come from the simulation. Its processes take turns: where one would block in `epoll_wait`, it reports
   that it is idle and until when, and continues only when the simulation wakes it. */
#define _GNU_SOURCE
#include "../extension.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { RUNNING, IDLE, EXITED };
enum { FIRST_PID = 100, NEVER = 0, MAX_PROCESSES = 32768, WAKE_SIGNAL = SIGWINCH };

/* The layout of ProcessTable. Times are in microseconds. */
struct process {
  _Atomic int64_t state, signalled, deadline, pid;
};
static struct table {
  _Atomic int64_t wall, monotonic, seed, root_takes_turns, count;
  struct process processes[MAX_PROCESSES];
} *table;

static int self;
static pid_t parent;
static int64_t alarm_at = NEVER;
static uint64_t draws;

__attribute__((constructor)) static void attach(void) {
  int file = open(getenv("CAPCHECK_LOCKSTEP"), O_RDWR | O_CLOEXEC);
  table = mmap(0, sizeof *table, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (table == MAP_FAILED) abort();
  close(file);
  unsetenv("LD_PRELOAD");
  table->processes[0].pid = syscall(SYS_getpid);
  parent = getppid();
  /* Threads inherit the mask, so only the waiting one gets the signal. */
  sigset_t wake;
  sigemptyset(&wake);
  sigaddset(&wake, WAKE_SIGNAL);
  sigprocmask(SIG_BLOCK, &wake, 0);
}

__attribute__((destructor)) static void detach(void) { table->processes[self].state = EXITED; }

void _exit(int status) {
  detach();
  for (;;) syscall(SYS_exit_group, status);
}

/* Signals stay pending meanwhile, so that their handlers run in the next turn. */
static void wait_for_turn(int64_t deadline) {
  struct process *process = &table->processes[self];
  sigset_t all, wake, before;
  sigfillset(&all);
  sigemptyset(&wake);
  sigaddset(&wake, WAKE_SIGNAL);
  sigprocmask(SIG_SETMASK, &all, &before);
  process->deadline = deadline;
  process->state = IDLE;
  while (process->state != RUNNING)
    if (sigtimedwait(&wake, 0, &(struct timespec){.tv_sec = 1}) < 0 && getppid() != parent) _exit(1);
  sigprocmask(SIG_SETMASK, &before, 0);
}

void sleep_in_simulation(int64_t micros, const volatile sig_atomic_t *is_interrupted) {
  int64_t deadline = table->monotonic + micros;
  while (table->monotonic < deadline && !*is_interrupted) wait_for_turn(deadline);
}

int epoll_wait(int epoll, struct epoll_event *events, int size, int millis) {
  if (self == 0 && !table->root_takes_turns) return epoll_pwait(epoll, events, size, millis, 0);
  int64_t timeout_at = millis < 0 ? NEVER : table->monotonic + 1000LL * millis;
  for (;;) {
    if (alarm_at != NEVER && alarm_at <= table->monotonic) {
      alarm_at = NEVER;
      raise(SIGALRM);
    }
    int ready = epoll_pwait(epoll, events, size, 0, 0);
    if (ready != 0 || (timeout_at != NEVER && timeout_at <= table->monotonic)) return ready;
    wait_for_turn(alarm_at != NEVER && (timeout_at == NEVER || alarm_at < timeout_at) ? alarm_at : timeout_at);
  }
}

int setitimer(__itimer_which_t which, const struct itimerval *restrict timer, struct itimerval *restrict old) {
  /* The servers set only single alarms. */
  if (which != ITIMER_REAL || timerisset(&timer->it_interval)) return errno = EINVAL, -1;
  int64_t left = alarm_at == NEVER ? 0 : alarm_at > table->monotonic ? alarm_at - table->monotonic : 1;
  if (old) *old = (struct itimerval){.it_value = {left / 1000000, left % 1000000}};
  int64_t micros = timer->it_value.tv_sec * 1000000LL + timer->it_value.tv_usec;
  alarm_at = micros == 0 ? NEVER : table->monotonic + micros;
  return 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  /* The allocator reads the clock before the constructor has run. */
  if (!table) return syscall(SYS_clock_gettime, clock, now);
  int64_t micros = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? table->wall : table->monotonic;
  now->tv_sec = micros / 1000000;
  now->tv_nsec = micros % 1000000 * 1000;
  return 0;
}

/* Process ids reach clients and seed random numbers, so they are consecutive. */
pid_t getpid(void) { return FIRST_PID + self; }

pid_t fork(void) {
  int index = table->count;
  if (index == MAX_PROCESSES) return errno = EAGAIN, -1;
  struct process *child = &table->processes[index];
  child->signalled = 1;
  table->count++;
  pid_t pid = ((pid_t (*)(void))dlsym(RTLD_NEXT, "fork"))();
  if (pid < 0) {
    child->state = EXITED;
    return -1;
  }
  child->pid = pid == 0 ? syscall(SYS_getpid) : pid;
  if (pid > 0) return FIRST_PID + index;
  parent = table->processes[self].pid;
  self = index;
  alarm_at = NEVER;
  draws = 0;
  wait_for_turn(NEVER);
  return 0;
}

int kill(pid_t pid, int signal) {
  int index = abs(pid) - FIRST_PID;
  if (index < 0 || index >= table->count || table->processes[index].state == EXITED) return errno = ESRCH, -1;
  /* An immediate shutdown must not wait for turns: the simulation may be gone. */
  int result = syscall(SYS_kill, (pid_t)table->processes[index].pid, signal == SIGQUIT ? SIGKILL : signal);
  if (signal != 0 && index != self) table->processes[index].signalled = 1;
  return result;
}

pid_t waitpid(pid_t pid, int *status, int options) {
  pid_t ended = wait4(pid > 0 ? table->processes[pid - FIRST_PID].pid : pid, status, options, 0);
  for (int index = table->count - 1; ended > 0 && index > 0; index--)
    if (table->processes[index].pid == ended) return FIRST_PID + index;
  return ended;
}

/* SplitMix64, with a stream for each process. */
ssize_t getrandom(void *buffer, size_t length, unsigned flags) {
  (void)flags;
  /* Constructors of other libraries can run before ours. */
  uint64_t seed = table ? table->seed : 0;
  for (size_t i = 0; i < length; i++) {
    uint64_t z = seed + (((uint64_t)self << 40) + ++draws) * 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    ((unsigned char *)buffer)[i] = z >> 56;
  }
  return length;
}

/* The source of PostgreSQL's random(), gen_random_uuid() and cancel keys. */
int RAND_bytes(unsigned char *buffer, int length) { return getrandom(buffer, length, 0) == length; }

/* For uuid_generate_v4(), libuuid mixes this into the bytes of getrandom, seeded with the real thread id. */
long jrand48(unsigned short state[3]) {
  (void)state;
  return 0;
}

/* Redis seeds its hash function from this device, which decides the order of KEYS and SMEMBERS. */
FILE *fopen64(const char *restrict path, const char *restrict mode) {
  static char seed[64];
  if (strcmp(path, "/dev/urandom") == 0) return fmemopen(seed, getrandom(seed, sizeof seed, 0), "r");
  return ((FILE * (*)(const char *, const char *)) dlsym(RTLD_NEXT, "fopen64"))(path, mode);
}

/* Commands such as REPLICAOF and extensions such as dblink must not reach the real network. */
int socket(int domain, int type, int protocol) {
  if (domain != AF_UNIX) return errno = EAFNOSUPPORT, -1;
  return syscall(SYS_socket, domain, type, protocol);
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **result) {
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){0};
  numeric.ai_flags |= AI_NUMERICHOST;
  return ((__typeof__(getaddrinfo) *)dlsym(RTLD_NEXT, "getaddrinfo"))(name, service, &numeric, result);
}

/* No data has to outlive the real machine. */
int fsync(int file) {
  (void)file;
  return 0;
}

int fdatasync(int file) {
  (void)file;
  return 0;
}
