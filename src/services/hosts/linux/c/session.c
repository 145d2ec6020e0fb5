// A session supervises the processes of one host. When its input closes, for whatever reason, it kills them.
#include "session.h"

#include "buffer.h"
#include "clocks.h"
#include "deadline.h"
#include "disk-faults.h"
#include "disk-space.h"
#include "disk.h"
#include "failure.h"
#include "file-times.h"
#include "inputs.h"
#include "isolation.h"
#include "kill.h"
#include "launch.h"
#include "log-files.h"
#include "machine.h"
#include "mapped-times.h"
#include "mapped-writes.h"
#include "mappings.h"
#include "messages.h"
#include "mounts.h"
#include "names.h"
#include "network.h"
#include "ports.h"
#include "proc-files.h"
#include "processes.h"
#include "scheduler.h"
#include "stalls.h"
#include "stops.h"
#include "streams.h"
#include "syncs.h"
#include "thread.h"
#include "tracee.h"
#include "watchdog.h"

#include <math.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static uint64_t seed;
// Whether the network or the disk has delivered anything since the last step.
static bool has_new_input;

void end_session(void) {
  kill_all();
  _exit(0);
}

// Returns the strings of a message, which each end with NUL, as a list that ends with NULL. Valid until the next call.
static char **strings_of(char *bytes, size_t length) {
  ASSERT(length > 0 && bytes[length - 1] == '\0');
  static char **strings;
  char **next = strings = realloc(strings, (length + 1) * sizeof *strings);
  for (char *string = bytes; string < bytes + length; string += strlen(string) + 1) *next++ = string;
  *next = NULL;
  return strings;
}

// The strings are the arguments, the working directory and the environment.
static void spawn(int command, int argc, char **strings) {
  const char *folder = strings[argc];
  strings[argc] = NULL;
  launch(command, folder, strings, strings + argc + 1);
}

static void step(const char *bytes, size_t length) {
  struct {
    double monotonic, wall;
  } micros;
  ASSERT(length == sizeof micros);
  memcpy(&micros, bytes, sizeof micros);
  int64_t start = (int64_t)micros.monotonic * MICROSECOND;
  // The program's clock is ahead if it has polled.
  if (start > monotonic_time()) set_monotonic_time(start);
  int64_t wall_offset = (int64_t)micros.wall * MICROSECOND - start;
  // Two hosts may run in the same microsecond, but real clocks do not agree to the nanosecond.
  if (is_isolated()) wall_offset += seed % MICROSECOND;
  set_wall_offset(wall_offset);
  start_file_times();
  // Commands are launched before the step that sets the clock.
  for (Process *process = processes; process && !process->start_time; process = process->next)
    process->start_time = monotonic_time();

  prepare_stalls(has_new_input);
  has_new_input = false;
  uint64_t earlier_stops = stop_count();
  start_watchdog();
  int64_t wake = run_until_idle(seed, start);
  stop_watchdog();
  notice_mapped_writes();
  notice_logs();
  if (is_isolated()) report_closed_sockets();
  double wake_micros = wake == NEVER ? (double)INFINITY : (wake + MICROSECOND - 1) / MICROSECOND;
  emit((Message){.type = IDLE, .values = {stop_count() - earlier_stops, is_busy()}, .length = sizeof wake_micros},
       &wake_micros);
}

static int64_t number_at(const char *bytes) {
  double number;
  memcpy(&number, bytes, sizeof number);
  return number;
}

static void handle(Message message, char *bytes) {
  const int32_t *values = message.values;
  switch (message.type) {
  case CONFIGURE:
    configure_inputs(message.id);
    configure_tracing(values[2]);
    return configure_watchdog(values[0] * MILLISECOND, values[1]);
  case ISOLATE: {
    char **strings = strings_of(bytes, message.length);
    Mounts mounts = {
        .disk_mebibytes = values[1], .test_folder = strings[1], .paths = strings + 2, .visible_count = values[2]};
    return isolate(values[0], strings[0], &mounts, message.id);
  }
  case SEED:
    seed = (uint32_t)values[0];
    seed_entropy(seed);
    return seed_ids(seed);
  case SPAWN:
    return spawn(message.id, values[0], strings_of(bytes, message.length));
  case INPUT:
    return add_input(bytes, message.length);
  case TERMINATE:
    for (Process *process = processes; process; process = process->next)
      if (!process->parent && process->command == message.id && !process->has_ended) send_signal(process, SIGTERM);
    return;
  case KILL:
    close_all_windows();
    check_mappings();
    kill_all();
    drop_input();
    report_all_mapped_writes();
    drop_all_copies();
    return report_closed_sockets();
  case LOSE_POWER:
    forget_ports();
    renew_boot_id();
    return clear_memory_volume();
  case DISK:
    simulate_disk();
    expect_crash(values[0]);
    return limit_space(values[1], values[2]);
  case FOLLOW:
    return follow_log(bytes);
  case FAILED_PAGES:
    held_as(message.id)->file->has_failed_pages = values[0];
    return;
  case SYNCED:
    has_new_input = true;
    return complete_sync(message.id, values[0]);
  case RESTORE_BYTES:
    return restore_bytes(message.id, number_at(bytes), bytes + sizeof(double), message.length - sizeof(double));
  case RESTORE_SIZE:
    return restore_size(message.id, number_at(bytes));
  case MOVE:
  case EXCHANGE:
    return undo_name(message, bytes);
  case RELEASE:
    update_all_copies();
    return release_files();
  case OPEN_WINDOW:
    return open_window(message, number_at(bytes) * MICROSECOND);
  case CLOSE_WINDOW:
    return close_window(message.id);
  case RELEASE_THREAD:
    return release_thread(message.id);
  case STEP:
    return step(bytes, message.length);
  default:
    has_new_input = true;
    return receive_from_network(message, bytes);
  }
}

void run_session(void) {
  report_traps();
  for (Buffer batch = {0}; receive_batch(&batch);) {
    begin_batch();
    Message message;
    for (char *next = batch.bytes; next < batch.bytes + batch.length; next += sizeof message + message.length) {
      memcpy(&message, next, sizeof message);
      ASSERT(next + sizeof message + message.length <= batch.bytes + batch.length);
      handle(message, next + sizeof message);
    }
    if (!send_batch()) break;
  }
  end_session();
}
