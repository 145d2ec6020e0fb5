// The supervisor runs a Linux program deterministically and in virtual time.
//
// Only one of the program's threads runs at a time; the others are stopped by ptrace. A seccomp filter stops the running
// thread at each system call that can wait, or that returns a time, an id or random bytes. A handler then does one of
// four things:
//
//   nothing     the kernel runs the call, which must not block
//   answer()    the kernel skips the call
//   execute()   the kernel runs it now with other arguments
//   wait_for()  the thread stays stopped until the call can complete
//
// No thread ever sleeps in the kernel, so the supervisor knows when the program is idle, and until when.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/user.h>
#include <time.h>
#include <unistd.h>

// Times are in nanoseconds.
#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND INT64_C(1000000000)
#define NEVER INT64_MAX

enum { MAX_THREADS = 4096, MAX_PROCESSES = 64, MAX_CALL = 512, ARGUMENTS = 6 };

// An address in the program.
typedef uint64_t Address;

typedef struct {
  char *bytes;
  size_t length, capacity;
} Buffer;

// A deadline on the wall clock moves when that clock jumps.
typedef struct {
  int64_t time;
  bool is_wall;
} Deadline;

#define NO_DEADLINE ((Deadline){NEVER, false})

typedef struct Process {
  struct Process *next, *parent;
  pid_t pid, virtual_pid;
  int pidfd, status, live_threads;
  bool has_executed, has_ended, is_reaped;
  // Saves reading /proc for processes without pending signals.
  bool may_have_signals;
  int64_t charged_cpu;
} Process;

typedef enum { WAITING, READY, TIMED_OUT, INTERRUPTED } Outcome;

typedef struct Thread Thread;

typedef struct {
  // Has no side effects, since another thread may run first. NULL means never.
  bool (*is_ready)(Thread *);
  // Completes the call, or returns false to continue waiting. NULL leaves the call to the kernel.
  bool (*finish)(Thread *, Outcome);
  Deadline deadline;
  bool ignores_signals;
  // The address of a signal mask that replaces the thread's own during the call, or 0.
  Address signal_mask;

  // Our copies of the program's descriptors, and the data of a large write.
  struct pollfd *files;
  size_t file_count, written;
  Buffer data;
  // The position in a futex's queue; 0 once woken.
  uint64_t turn;
  Process *child;
} Wait;

struct Thread {
  Process *process;
  pid_t tid, virtual_tid;
  struct user_regs_struct registers;
  bool has_new_registers, is_waiting, is_yielding, is_exiting, has_ended;
  // The call at which the thread is stopped.
  int call;
  uint64_t args[ARGUMENTS];
  Wait wait;
};

// Each file of handlers has a list of these, which ends with a NULL handler.
typedef struct {
  int number;
  void (*handle)(Thread *);
} Call;

extern const Call clock_calls[], file_calls[], futex_calls[], machine_calls[], poll_calls[], process_calls[],
    signal_calls[], timer_calls[];

typedef struct {
  uint64_t seed;
  int64_t cpu_limit;
  char *folder, **argv, **environment;
} Options;

// session.c: the connection to capcheck
_Noreturn void run_session(const Options *);
_Noreturn void end_session(void);
_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool read_exactly(int fd, void *to, size_t length);
bool write_exactly(int fd, const void *from, size_t length);
char *extend(Buffer *, size_t length);

// launch.c: the first process
extern void (*handlers[MAX_CALL])(Thread *);
Process *launch(const Options *, const int streams[3]);
void prepare_image(Thread *);

// tracee.c: ptrace
extern Thread *threads[MAX_THREADS];
extern int thread_count;
// Newest first, including those that have ended.
extern Process *processes;
Thread *add_thread(Process *, pid_t tid);
Process *add_process(Process *parent, pid_t pid);
void remove_ended_threads(void);
void kill_process(Process *);
void kill_all(void);
bool peek(const Thread *, Address, void *to, size_t length);
bool poke(const Thread *, Address, const void *from, size_t length);
void read_proc(const Thread *, const char *name, char *text, size_t size);
void answer(Thread *, int64_t result);
int64_t execute(Thread *, int call, const uint64_t args[ARGUMENTS]);
int64_t execute_with(Thread *, int index, uint64_t value);
void resume(Thread *);

// scheduler.c
void wait_for(Thread *, Wait);
void end_wait(Thread *);
int64_t run_until_idle(const Process *root, uint64_t seed, int64_t start);

// watchdog.c
void start_watchdog(int64_t cpu_limit);
void stop_watchdog(void);
void check_watchdog(const Thread *running, bool has_progressed);

// clocks.c
extern int64_t now, wall_offset;
void count_poll(void);
void reset_polls(void);
bool is_wall_clock(int clock);
int64_t due_time(Deadline);
int64_t time_left(Deadline);
Deadline deadline_in(int64_t duration);
int64_t peek_time(const Thread *, Address, int64_t unit);
bool poke_time(const Thread *, Address, int64_t time, int64_t unit);
bool emulate_rdtsc(Thread *);

// timers.c
int64_t fire_timers(void);
void cancel_timers(const Process *);

// files.c
extern Buffer input, output, errors;
void open_streams(int program_ends[3]);
void feed_input(void);
void collect_output(void);
int copy_descriptor(const Process *, int fd);

// poll.c
void watch_file(Wait *, int copy, short events);
bool has_ready_file(Thread *);

// futex.c
void wake_joiners(const Process *);

// signals.c
bool is_interrupted(Thread *);
int signal_to_deliver(Thread *, int signal);

// processes.c
void seed_ids(uint64_t seed);
pid_t next_virtual_id(void);
pid_t real_id(pid_t id);
pid_t virtual_pid_of(pid_t pid);

// machine.c
uint64_t next_random(uint64_t *state);
void seed_entropy(uint64_t seed);
bool poke_random(const Thread *, Address, size_t length);
void answer_random(Thread *, Address, size_t length);
