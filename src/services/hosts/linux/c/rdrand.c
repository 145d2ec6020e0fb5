// RDRAND and RDSEED cannot be trapped. In libstdc++, which uses them for std::random_device, they are replaced with UD2
// and emulated. Other code would need a disassembler, since the same bytes also occur in offsets and tables.
#include "rdrand.h"

#include "machine.h"
#include "shared.h"
#include "tracee.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

enum { RDRAND = 0xc7, UD2 = 0x0b, STORE = 0x89, ARITHMETIC_FLAGS = 0x8d5, CARRY_FLAG = 1 };

// Matches the 32-bit forms with one of the first eight registers, followed by a store of the result.
static bool matches(const unsigned char code[4], int opcode) {
  return code[0] == 0x0f && code[1] == opcode && code[2] >= 0xf0 && code[3] == STORE;
}

void on_map_code(Thread *thread) {
  struct mmap_args args = mmap_args(thread);
  if (args.flags & MAP_SHARED) return;
  char link[64], path[PAGE] = "";
  sprintf(link, "/proc/%d/fd/%d", thread->tid, args.fd);
  if (readlink(link, path, sizeof path - 1) < 0 || !strstr(path, "/libstdc++")) return;
  int64_t base = execute_unchanged(thread);
  size_t length = args.length;
  unsigned char *code = malloc(length);
  if (base < 0 || !peek(thread, base, code, length)) length = 0;
  for (uint64_t i = 0, word; i + sizeof word <= length; i++) {
    if (!matches(code + i, RDRAND)) continue;
    code[i + 1] = UD2;
    memcpy(&word, code + i, sizeof word);
    ptrace(PTRACE_POKETEXT, thread->tid, base + i, word);
  }
  free(code);
}

bool emulate_rdrand(Thread *thread) {
  struct user_regs_struct *r = &thread->registers;
  unsigned char code[4];
  if (!peek(thread, r->rip, code, sizeof code) || !matches(code, UD2)) return false;
  unsigned long long *targets[] = {&r->rax, &r->rcx, &r->rdx, &r->rbx, &r->rsp, &r->rbp, &r->rsi, &r->rdi};
  *targets[code[2] & 7] = (uint32_t)next_entropy();
  r->eflags = (r->eflags & ~ARITHMETIC_FLAGS) | CARRY_FLAG;
  r->rip += 3;
  return thread->has_new_registers = true;
}

const Call rdrand_calls[] = {{SYS_mmap, on_map_code}, {0}};
