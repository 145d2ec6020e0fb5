// The supervisor runs Linux programs deterministically and in virtual time. Each host has one session of it.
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
#include <sys/stat.h>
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

enum { MAX_THREADS = 4096, MAX_PROCESSES = 256, MAX_CALL = 512, ARGUMENTS = 6 };

// An address in the program.
typedef uint64_t Address;

typedef struct {
  char *bytes;
  size_t length, capacity;
} Buffer;

#include "messages.h"
#include "shared.h"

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
  // The id of the SPAWN message that started it or its ancestor.
  int command;
  bool has_executed, has_ended, is_reaped;
  // Saves reading /proc for processes without pending signals.
  bool may_have_signals;
  int64_t charged_cpu;
  // The mask is 0 if it has no signalfd.
  struct {
    int fd;
    uint64_t mask;
    bool is_readable;
  } signalfd;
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
  struct File *synced;
} Wait;

struct Thread {
  Process *process;
  pid_t tid, virtual_tid;
  struct user_regs_struct registers;
  bool has_new_registers, is_waiting, is_yielding, is_exiting, has_ended;
  // Whether the watchdog may interrupt it now. While that signal is on its way: the longest loop to look for.
  bool may_be_probed;
  int probe_steps;
  // How often in a row it was found to spin.
  int spins;
  // The call at which the thread is stopped, and whether its handler has yet to run.
  bool is_before_call;
  int call;
  uint64_t args[ARGUMENTS];
  Wait wait;
};

// What the supervisor knows about an inode.
typedef struct File {
  struct File *next;
  dev_t device;
  ino_t inode;
  // The number that programs see, or 0 before the first stat.
  uint64_t number;
  // The wall time of the last fchmod.
  int64_t changed;
  struct Socket *socket;
  struct DirtyFile *dirty;
} File;

// Each file of handlers has a list of these, which ends with a NULL handler.
typedef struct {
  int number;
  void (*handle)(Thread *);
} Call;

extern const Call clock_calls[], file_calls[], futex_calls[], lock_calls[], machine_calls[], poll_calls[],
    process_calls[], rdrand_calls[], signal_calls[], signalfd_calls[], timer_calls[];
// For isolated sessions.
extern const Call disk_calls[], option_calls[], path_calls[], socket_calls[], status_calls[];
// For the others.
extern const Call no_network_calls[], virtual_id_calls[];

// session.c
_Noreturn void run_session(void);
_Noreturn void end_session(void);

// isolation.c
#define HOST_FOLDER "/run/capcheck"
extern bool is_isolated;
// In host byte order.
extern uint32_t own_address;
void isolate(uint32_t address, int disk_mebibytes, const char *name, const char *folder, char **visible);

// launch.c
extern void (*handlers[MAX_CALL])(Thread *);
void launch(int command, const char *folder, char **argv, char **environment);
void report_exits(void);
void prepare_image(Thread *);

// tracee.c: ptrace
extern Thread *threads[MAX_THREADS];
extern int thread_count;
// Newest first, including those that have ended.
extern Process *processes;
Thread *add_thread(Process *, pid_t tid);
Process *add_process(Process *parent, pid_t pid);
void adopt_child(Thread *parent, int event);
void remove_ended_threads(void);
void kill_process(Process *);
void kill_all(void);
bool peek(const Thread *, Address, void *to, size_t length);
bool poke(const Thread *, Address, const void *from, size_t length);
void read_proc(const Thread *, const char *name, char *text, size_t size);
void answer(Thread *, int64_t result);
int64_t execute(Thread *, int call, const uint64_t args[ARGUMENTS]);
int64_t execute_with(Thread *, int index, uint64_t value);
void repeat_call(Thread *);
// The results of continue_thread() and find_spin() that are not the status of a stop.
enum { ENDED = -1, SPINS = -2, COMPUTES = -3 };
int continue_thread(Thread *, int request, int signal);

// stops.c
extern bool is_traced;
extern uint64_t stop_count;
void resume(Thread *);

// spin.c
int find_spin(Thread *, int max_steps);

// scheduler.c
void wait_for(Thread *, Wait);
void end_wait(Thread *);
int64_t run_until_idle(uint64_t seed, int64_t start);

// watchdog.c
void configure_watchdog(int64_t cpu_limit, bool interrupts);
void start_watchdog(void);
void stop_watchdog(void);
void check_watchdog(Thread *running);

// vdso.c
void open_shared_memory(void);
void redirect_vdso(Thread *, Address base);
void renew_budgets(void);
void publish_time(void);
void collect_time(void);
Address share(const void *bytes, size_t length);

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
void close_timer(const Process *, int fd);

// files.c
extern Buffer input;
extern int program_streams[3];
void open_streams(void);
void feed_input(void);
int copy_descriptor(const Process *, int fd);
int inspect(const Thread *, int fd, struct stat *);
Deadline socket_deadline(int copy, int option);
void reset_counter(const Process *, int fd, uint64_t value);

// disk.c
void record_write(int copy, const struct stat *, int64_t offset, size_t length);
void execute_removal(Thread *);
void sync_disk(void);
void lose_power(uint64_t seed);

// status.c
void open_status(void);
File *file_of(const struct stat *);

// paths.c
bool peek_path(const Thread *, Address, char path[PAGE]);
bool resolve_path(const Thread *, int folder, const char *path, char resolved[PAGE]);

// connections.c
void open_network(void);
void receive_from_network(Message, const char *bytes);
void feed_connections(void);
void report_closed_sockets(void);
bool answer_socket_error(Thread *, struct Socket *, int copy);
bool leads_to_network(const struct Socket *, int copy);
void send_to_network(const struct Socket *, const Buffer *);

// sockets.c
bool refuse_write(Thread *, int copy, Address destination, size_t length);

// poll.c
void watch_file(Wait *, int copy, short events);
bool has_ready_file(Thread *);

// futex.c
void wake_joiners(const Process *);

// signals.c
bool is_interrupted(Thread *);
int signal_to_deliver(Thread *, int signal);
uint64_t pending_signals(const Process *);
void send_signal(Process *, int signal);
void clean_signal_info(siginfo_t *);

// signalfd.c
void update_signalfds(void);
bool is_signalfd(const Process *, int fd);
bool finish_signalfd_read(Thread *, Outcome);

// rdrand.c
bool emulate_rdrand(Thread *);

// processes.c
void seed_ids(uint64_t seed);
pid_t next_virtual_id(pid_t real);
pid_t real_id(pid_t id);
pid_t virtual_pid_of(pid_t pid);

// machine.c
uint64_t next_random(uint64_t *state);
void seed_entropy(uint64_t seed);
uint64_t next_entropy(void);
bool poke_random(const Thread *, Address, size_t length);
void answer_random(Thread *, Address, size_t length);
