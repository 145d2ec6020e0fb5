// Walks the stack of a stopped thread, as far as its code is in files. That excludes the output of a JIT compiler.
#include "callers.h"

#include "frame-rules.h"
#include "mounts.h"
#include "shared.h"
#include "tracee.h"
#include "vdso.h"

#include <elf.h>
#include <search.h>
#include <stdio.h>
#include <string.h>

enum { CACHED_INSTRUCTIONS = 1 << 14, MAX_FRAMES = 32, STACK_WORDS = 256 };

typedef struct {
  int image;
  Address address;
  Caller caller;
  bool is_hidden;
  FrameRule rule;
} Instruction;

// The part of a stack that was read last. One read usually covers all the frames that we need.
typedef struct {
  Address from, to;
  uint64_t words[STACK_WORDS];
} StackPart;

static int compare_file_names(const void *a, const void *b) { return strcmp(a, b); }

static const char *intern_file_name(const char *path) {
  static void *names;
  const char **known = tfind(path, &names, compare_file_names);
  return known ? *known : *(const char **)tsearch(strdup(path), &names, compare_file_names);
}

// Returns the file whose code is at an address, and sets `base` to where it begins. NULL if there is none.
static const char *file_with_code_at(const Thread *thread, Address address, Address *base) {
  FILE *maps = open_memory_map(thread);
  const char *file = NULL;
  char line[2 * PAGE], modes[5];
  Address from, to;
  uint64_t inode, last_inode = 0;
  for (int path; fgets(line, sizeof line, maps);) {
    line[strcspn(line, "\n")] = '\0';
    if (sscanf(line, "%lx-%lx %4s %*x %*s %lu %n", &from, &to, modes, &inode, &path) < 4 || !inode) continue;
    if (from > address) break;
    if (inode != last_inode) *base = from;
    last_inode = inode;
    if (address < to && modes[2] == 'x') file = intern_file_name(line + path);
  }
  fclose(maps);
  return file;
}

// The C library and our own libraries differ between machines, and say nothing about the program.
static bool is_system_library(const char *file) {
  return strstr(file, "/libc.so") || strstr(file, "/libc-2.") || strstr(file, "/libpthread") ||
         strstr(file, "/ld-linux") || strstr(file, "/ld-musl") || strstr(file, HOST_FOLDER "/preload.so") ||
         strstr(file, HOST_FOLDER "/extension.so");
}

static Instruction examine_instruction(const Thread *thread, Address address) {
  Instruction instruction = {.image = thread->process->image, .address = address, .is_hidden = true};
  if (is_clock_code(address)) {
    instruction.rule.size = sizeof(Address);
    return instruction;
  }
  Address base = 0, table = 0;
  Elf64_Ehdr header;
  const char *file = file_with_code_at(thread, address, &base);
  if (!file || !peek(thread, base, &header, sizeof header) || memcmp(header.e_ident, ELFMAG, SELFMAG))
    return instruction;
  Address bias = header.e_type == ET_EXEC ? 0 : base;
  Elf64_Phdr segment;
  for (int i = 0; i < header.e_phnum; i++)
    if (peek(thread, base + header.e_phoff + i * sizeof segment, &segment, sizeof segment) &&
        segment.p_type == PT_GNU_EH_FRAME)
      table = bias + segment.p_vaddr;
  instruction.caller = (Caller){file, address - bias};
  instruction.is_hidden = is_system_library(file);
  instruction.rule = frame_rule(thread, table, address);
  return instruction;
}

static const Instruction *instruction_at(const Thread *thread, Address address) {
  static Instruction cache[CACHED_INSTRUCTIONS];
  Instruction *cached = &cache[address % (CACHED_INSTRUCTIONS - 1)];
  if (cached->address != address || cached->image != thread->process->image)
    *cached = examine_instruction(thread, address);
  return cached;
}

// Returns 0 if the address is invalid.
static uint64_t stack_word(const Thread *thread, StackPart *part, Address address) {
  if (address % sizeof(Address)) return 0;
  if (address < part->from || address >= part->to) {
    // The next page may not exist.
    size_t length = PAGE - address % PAGE;
    if (length > sizeof part->words) length = sizeof part->words;
    if (!peek(thread, address, part->words, length)) return 0;
    part->from = address;
    part->to = address + length;
  }
  return part->words[(address - part->from) / sizeof(Address)];
}

// For a thread that is stopped at a system call. Returns the number of callers, of which the nearest is first.
int find_callers(const Thread *thread, Caller *callers, int max_count) {
  StackPart part;
  part.from = part.to = 0;
  Address rip = thread->registers.rip, rsp = thread->registers.rsp, rbp = thread->registers.rbp;
  int count = 0;
  for (int frame = 0; rip && frame < MAX_FRAMES; frame++) {
    // The instruction after a call may belong to another function.
    const Instruction *instruction = instruction_at(thread, rip - 1);
    FrameRule rule = instruction->rule;
    if (!instruction->is_hidden) callers[count++] = instruction->caller;
    if (count == max_count || !rule.size) break;
    rsp = (rule.is_from_rbp ? rbp : rsp) + rule.size;
    if (rule.saved_rbp) rbp = stack_word(thread, &part, rsp + rule.saved_rbp);
    rip = stack_word(thread, &part, rsp - sizeof(Address));
  }
  return count;
}
