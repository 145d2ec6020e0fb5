// Finds threads that loop on memory until another thread acts. Real time decides when a thread is examined, so it must
// decide nothing else: a thread is stopped only if its registers and all its memory repeat, which proves that it would
// never leave the loop, and it is always stopped at the same point of the loop.
#include "spin.h"

#include "failure.h"
#include "shared.h"
#include "tracee.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <unistd.h>

enum { MAX_STEPS = 8192, WORDS = PAGE / sizeof(uint64_t), TRAP_AND_RESUME_FLAGS = 0x10100, PUSHF = 0x9c };

typedef struct user_regs_struct State;

static uint64_t hash_page(uint64_t hash, const uint64_t words[WORDS]) {
  for (int i = 0; i < WORDS; i++) {
    hash = (hash ^ words[i]) * 0x9e3779b97f4a7c15;
    hash ^= hash >> 32;
  }
  return hash;
}

static uint64_t hash_mapping(uint64_t hash, const Thread *thread, int pagemap, Address from, Address to) {
  uint64_t entries[WORDS], words[WORDS];
  for (int i = 0; from < to; from += PAGE, i = (i + 1) % WORDS) {
    if (i == 0 && pread(pagemap, entries, sizeof entries, from / PAGE * sizeof *entries) < 0) break;
    bool is_present_or_swapped = entries[i] >> 62;
    if (is_present_or_swapped && peek(thread, from, words, PAGE)) hash = hash_page(hash, words);
  }
  return hash;
}

// Covers the vector registers, and the writable pages that the process has touched.
static uint64_t hash_memory(const Thread *thread) {
  uint64_t vectors[WORDS] = {0};
  ptrace(PTRACE_GETREGSET, thread->tid, NT_X86_XSTATE, &(struct iovec){vectors, sizeof vectors});
  uint64_t hash = hash_page(1, vectors);
  char path[64], mode[5];
  FILE *maps = open_memory_map(thread);
  sprintf(path, "/proc/%d/pagemap", thread->tid);
  int pagemap = open(path, O_RDONLY);
  if (pagemap < 0) fail("cannot read the page map of a process: %s", strerror(errno));
  for (Address from, to; fscanf(maps, "%lx-%lx %4s%*[^\n]", &from, &to, mode) == 3;)
    if (mode[1] == 'w') hash = hash_mapping(hash, thread, pagemap, from, to);
  fclose(maps);
  close(pagemap);
  return hash;
}

static State registers_of(const Thread *thread) {
  State state = thread->registers;
  state.eflags &= ~TRAP_AND_RESUME_FLAGS;
  return state;
}

static int compare_states(const void *a, const void *b) { return memcmp(a, b, sizeof(State)); }

static bool is_at(const Thread *thread, const State *expected) {
  State state = registers_of(thread);
  return compare_states(&state, expected) == 0;
}

// Returns 0 after one instruction. SYSCALL and PUSHF would show the trap flag to the program, and POPF would keep it
// set.
static int single_step(Thread *thread) {
  unsigned char code[2];
  if (!peek(thread, thread->registers.rip, code, sizeof code)) return COMPUTES;
  if ((code[0] & ~1) == PUSHF || memcmp(code, "\x0f\x05", 2) == 0) return COMPUTES;
  int status = continue_thread(thread, PTRACE_SINGLESTEP, 0);
  return status != ENDED && status >> 8 == SIGTRAP ? 0 : status;
}

// An address does not identify a point of a loop, which may call a function twice. The least state that occurs once
// does.
static const State *choose_point(State *cycle, int length) {
  qsort(cycle, length, sizeof *cycle, compare_states);
  for (State *state = cycle; state < cycle + length; state++)
    if ((state == cycle || compare_states(state, state - 1)) &&
        (state + 1 == cycle + length || compare_states(state, state + 1)))
      return state;
  return NULL;
}

static int examine(Thread *thread, int max_steps) {
  ASSERT(max_steps > 0 && max_steps <= MAX_STEPS);
  static State cycle[MAX_STEPS];
  int length = 0, status;
  if ((status = single_step(thread))) return status;
  do {
    if (length == max_steps) return COMPUTES;
    cycle[length++] = registers_of(thread);
    if ((status = single_step(thread))) return status;
  } while (!is_at(thread, cycle));

  uint64_t memory = hash_memory(thread);
  for (int i = 1; i <= length; i++) {
    if ((status = single_step(thread))) return status;
    if (!is_at(thread, &cycle[i % length])) return COMPUTES;
  }
  const State *point = choose_point(cycle, length);
  if (!point || hash_memory(thread) != memory) return COMPUTES;
  while (!is_at(thread, point))
    if ((status = single_step(thread))) return status;
  return SPINS;
}

// Returns SPINS, COMPUTES, ENDED, or the status of a stop that the thread has reached meanwhile.
int find_spin(Thread *thread, int max_steps) {
  // A thread that was interrupted in a system call may have to restart it.
  if ((int64_t)thread->registers.orig_rax >= 0) return COMPUTES;
  // A step while SIGTRAP is blocked would reset its handler.
  uint64_t mask;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  uint64_t open_mask = mask & ~(UINT64_C(1) << (SIGTRAP - 1));
  if (open_mask != mask) ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &open_mask);
  int status = examine(thread, max_steps < MAX_STEPS ? max_steps : MAX_STEPS);
  if (open_mask != mask) ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  return status;
}
