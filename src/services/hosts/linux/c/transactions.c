// Hides transactional memory (Intel TSX), which MariaDB uses in place of locks. Any interrupt aborts a transaction, so
// real time would choose the program's path. In a program that may use it, CPUID raises SIGSEGV and is emulated.
#include "transactions.h"

#include "tracee.h"

#include <cpuid.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/user.h>

enum { EXTENDED_FEATURES = 7 };

static bool has_transactional_memory(void) {
  unsigned eax, ebx, ecx, edx;
  return __get_cpuid_count(EXTENDED_FEATURES, 0, &eax, &ebx, &ecx, &edx) && ebx & bit_RTM;
}

static bool contains_xend(const Thread *thread, Address from, Address to) {
  static const char XEND[] = {'\x0f', '\x01', '\xd5'};
  static char code[1 << 16];
  for (; from < to; from += sizeof code - sizeof XEND) {
    size_t length = to - from < sizeof code ? to - from : sizeof code;
    if (!peek(thread, from, code, length)) continue;
    // The last byte is rare, which makes this several times faster than memmem.
    for (const char *last = code; (last = memchr(last, XEND[2], code + length - last)) != NULL; last++)
      if (last - code >= 2 && memcmp(last - 2, XEND, sizeof XEND) == 0) return true;
  }
  return false;
}

// Examines a new executable. Trapping CPUID slows down each context switch, which is the only cost of a false match.
bool may_use_transactions(const Thread *thread) {
  if (!has_transactional_memory()) return false;
  FILE *maps = open_memory_map(thread);
  bool is_found = false;
  char mode[5];
  for (Address from, to; !is_found && fscanf(maps, "%lx-%lx %4s%*[^\n]", &from, &to, mode) == 3;)
    is_found = mode[2] == 'x' && contains_xend(thread, from, to);
  fclose(maps);
  return is_found;
}

bool emulate_cpuid(Thread *thread) {
  struct user_regs_struct *r = &thread->registers;
  siginfo_t info;
  char code[2];
  if (!peek(thread, r->rip, code, sizeof code) || memcmp(code, "\x0f\xa2", sizeof code) != 0) return false;
  if (ptrace(PTRACE_GETSIGINFO, thread->tid, 0, &info) < 0 || info.si_code != SI_KERNEL) return false;
  unsigned leaf = r->rax, subleaf = r->rcx, eax, ebx, ecx, edx;
  __cpuid_count(leaf, subleaf, eax, ebx, ecx, edx);
  if (leaf == EXTENDED_FEATURES && subleaf == 0) ebx &= ~(bit_RTM | bit_HLE);
  r->rax = eax, r->rbx = ebx, r->rcx = ecx, r->rdx = edx;
  r->rip += sizeof code;
  return thread->has_new_registers = true;
}
