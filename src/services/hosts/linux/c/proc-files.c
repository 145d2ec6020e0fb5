// The files of /proc that change during a run. Names and ids come from the real files, and states and times from the
// supervisor. proc(5) describes the formats.
#include "proc-files.h"

#include "buffer.h"
#include "clocks.h"
#include "cpu-time.h"
#include "deadline.h"
#include "machine.h"
#include "paths.h"
#include "processes.h"
#include "shared.h"
#include "thread.h"
#include "tracee.h"

#include <stdint.h>
#include <string.h>

// Of each process, as in machine-files.ts.
enum { MEMORY_BYTES = 64 << 20 };

static uint64_t boot_seed;

static const Thread *thread_of(const ProcFile *file) { return thread_with_id(file->tid ? file->tid : file->pid); }

// To the kernel, all threads are stopped.
static const char *state_of(const ProcFile *file) {
  const Thread *thread = thread_of(file);
  if (thread ? thread->is_exiting : find_process(file->pid) != NULL) return "Z (zombie)";
  return !thread || thread->is_waiting ? "S (sleeping)" : "R (running)";
}

static void write_process_stat(const ProcFile *file, FILE *output) {
  enum { FIELDS_AFTER_RSS = 28 };
  static const Process SUPERVISOR;
  char real[PAGE];
  read_text(file->path, real, sizeof real);
  const char *name_end = strrchr(real, ')');
  int parent, group, session;
  if (!name_end || sscanf(name_end, ") %*c %d %d %d", &parent, &group, &session) != 3) return;
  const Thread *thread = thread_of(file);
  const Process *process = thread ? thread->process : find_process(file->pid);
  if (!process) process = &SUPERVISOR;
  fprintf(output, "%.*s) %c %d %d %d 0 -1 0 0 0 0 0", (int)(name_end - real), real, state_of(file)[0], parent, group,
          session);
  fprintf(output, " %ld 0 %ld 0", (file->tid && thread ? thread->cpu_time : process->cpu_time) / CLOCK_TICK,
          process->children_cpu_time / CLOCK_TICK);
  fprintf(output, " 20 0 %d 0 %ld %d %d", process->live_threads ? process->live_threads : 1,
          process->start_time / CLOCK_TICK, MEMORY_BYTES, MEMORY_BYTES / PAGE);
  for (int i = 0; i < FIELDS_AFTER_RSS; i++) fputs(" 0", output);
  fputs("\n", output);
}

// Copies the real lines with these labels, each of which has a space before and after it.
static void copy_lines(const ProcFile *file, FILE *output, const char *labels) {
  char real[2 * PAGE], label[64];
  read_text(file->path, real, sizeof real);
  for (char *rest = real, *line; (line = strsep(&rest, "\n"));) {
    snprintf(label, sizeof label, " %.*s ", (int)strcspn(line, ":"), line);
    if (strstr(labels, label)) fprintf(output, "%s\n", line);
  }
}

static void write_process_status(const ProcFile *file, FILE *output) {
  copy_lines(file, output, " Name Umask ");
  fprintf(output, "State:\t%s\n", state_of(file));
  copy_lines(file, output, " Tgid Pid PPid Uid Gid NSpid Threads ShdPnd SigBlk SigIgn SigCgt CapInh CapPrm CapEff ");
  fprintf(output, "TracerPid:\t0\nVmSize:\t%1$d kB\nVmHWM:\t%1$d kB\nVmRSS:\t%1$d kB\n", MEMORY_BYTES >> 10);
  fputs("voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n", output);
}

static void write_descriptor(const ProcFile *file, FILE *output) { copy_lines(file, output, " pos flags Pid "); }

static void write_machine_stat(const ProcFile *file, FILE *output) {
  (void)file;
  int64_t idle = monotonic_time() / CLOCK_TICK + 1;
  fprintf(output, "cpu  0 0 0 %ld 0 0 0 0 0 0\n", PROCESSORS * idle);
  for (int i = 0; i < PROCESSORS; i++) fprintf(output, "cpu%d 0 0 0 %ld 0 0 0 0 0 0\n", i, idle);
  fprintf(output, "btime %ld\n", (wall_time() - monotonic_time()) / SECOND);
}

static void write_uptime(const ProcFile *file, FILE *output) {
  (void)file;
  double seconds = (double)monotonic_time() / SECOND;
  fprintf(output, "%.2f %.2f\n", seconds, PROCESSORS * seconds);
}

void renew_boot_id(void) { boot_seed = 0; }

static void write_uuid(const ProcFile *file, FILE *output) {
  if (!boot_seed) boot_seed = next_entropy();
  uint64_t seed = strstr(file->name, "boot_id") ? boot_seed : next_entropy();
  for (const char *digit = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n"; *digit; digit++)
    fputc(*digit == 'x' ? "0123456789abcdef"[next_random(&seed) % 16] : *digit, output);
}

// Returns NULL for any other file.
Generator *generator_of(const ProcFile *file) {
  const char *name = file->name;
  if (strcmp(name, "/stat") == 0) return file->pid ? write_process_stat : write_machine_stat;
  if (strcmp(name, "/status") == 0) return write_process_status;
  if (path_below(name, "/fdinfo")) return write_descriptor;
  if (strcmp(name, "/uptime") == 0) return write_uptime;
  if (strcmp(name, "/sys/kernel/random/uuid") == 0 || strcmp(name, "/sys/kernel/random/boot_id") == 0)
    return write_uuid;
  return NULL;
}
