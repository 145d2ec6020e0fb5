// Clock readings without a stop. The functions of the vDSO jump to memory that all processes share with the supervisor,
// and that holds the virtual time. Each reading takes a microsecond, as in clocks.c.
#include "vdso.h"

#include "calls.h"
#include "clocks.h"
#include "failure.h"
#include "shared.h"
#include "tracee.h"
#include "transactions.h"

#include <asm/prctl.h>
#include <elf.h>
#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/user.h>

// Between two stops, so that a thread that watches the clock or a mutex gives way.
enum { MAX_READINGS = 64, MAX_UNLOCKS = 4096 };

static Shared *shared;
static int segment;

_Static_assert(SHARED == 0x10000 && offsetof(Shared, now) == 0 && offsetof(Shared, wall_offset) == 8 &&
                   offsetof(Shared, is_clock_watched) == 16 && offsetof(Shared, readings_left) == 24 &&
                   SYS_getppid == 110,
               "the assembly code repeats these addresses");

extern const char shared_clock_gettime[], shared_gettimeofday[], shared_time[], shared_end[];
__asm__(".pushsection .rodata\n"
        ".set NOW, 0x10000; .set WALL_OFFSET, NOW + 8; .set IS_WATCHED, NOW + 16; .set READINGS_LEFT, NOW + 24\n"
        // Loads the monotonic time into rax, or makes the system call and returns.
        ".macro read_or_call number\n"
        // The call of getppid only serves to stop the thread.
        "  cmpq $0, IS_WATCHED; je 8f; mov $110, %eax; syscall\n"
        "8: mov $\\number, %eax; decq READINGS_LEFT; js 9f; addq $1000, NOW; mov NOW, %rax\n"
        ".endm\n"
        ".macro divide divisor\n"
        "  xor %edx, %edx; mov $\\divisor, %ecx; div %rcx\n"
        ".endm\n"

        // The first bits are the clocks that every Linux has, except those of CPU time. The second are the wall clocks.
        "shared_clock_gettime: mov $228, %eax; cmp $31, %edi; ja 9f; mov $0x8f3, %ecx; bt %edi, %ecx; jnc 9f\n"
        "  read_or_call 228; mov $0x821, %ecx; bt %edi, %ecx; jnc 1f; add WALL_OFFSET, %rax\n"
        "1: divide 1000000000; mov %rax, (%rsi); mov %rdx, 8(%rsi); xor %eax, %eax; ret\n"

        "shared_gettimeofday: read_or_call 96; add WALL_OFFSET, %rax; divide 1000; divide 1000000\n"
        "  test %rdi, %rdi; jz 1f; mov %rax, (%rdi); mov %rdx, 8(%rdi)\n"
        "1: test %rsi, %rsi; jz 1f; movq $0, (%rsi)\n"
        "1: xor %eax, %eax; ret\n"

        "shared_time: read_or_call 201; add WALL_OFFSET, %rax; divide 1000000000\n"
        "  test %rdi, %rdi; jz 1f; mov %rax, (%rdi)\n"
        "1: ret\n"

        "9: syscall; ret\n"
        "shared_end: .popsection");

void open_shared_memory(void) {
  segment = shmget(IPC_PRIVATE, sizeof(Shared), 0700);
  if (segment < 0 || (shared = shmat(segment, NULL, 0)) == (void *)-1) fail("cannot share memory: %s", strerror(errno));
  // It now ends with its last user. Linux still lets processes attach it.
  shmctl(segment, IPC_RMID, NULL);
  ASSERT(shared_end - shared_clock_gettime <= PAGE);
  memcpy(shared->code, shared_clock_gettime, shared_end - shared_clock_gettime);
}

// The watchdog's interruptions come at real times, and so must not cause a call of this.
void renew_budgets(void) {
  shared->readings_left = MAX_READINGS;
  shared->unlocks_left = MAX_UNLOCKS;
}

void watch_clock(bool is_watched) { shared->is_clock_watched = is_watched; }

bool is_clock_code(Address address) { return address - (SHARED + offsetof(Shared, code)) < sizeof shared->code; }

// For a thread that is stopped at a system call. Whether that is only because the clock is watched.
bool is_before_clock_reading(const Thread *thread) {
  return thread->registers.orig_rax == SYS_getppid && is_clock_code(thread->registers.rip);
}

void publish_time(void) {
  shared->now = monotonic_time();
  shared->wall_offset = wall_time() - monotonic_time();
}

void collect_time(void) { set_monotonic_time(shared->now); }

// Copies up to a page into all processes, as an argument for execute(). Valid until the next call.
Address share(const void *bytes, size_t length) {
  ASSERT(length <= sizeof shared->arguments);
  memcpy(shared->arguments, bytes, length);
  return SHARED + offsetof(Shared, arguments);
}

// The offset of a function in the vDSO, which is the same in all processes; 0 if it is missing.
static Address find_function(const char *name) {
  const char *image = (const char *)getauxval(AT_SYSINFO_EHDR);
  if (!image) fail("the supervisor needs a kernel with a vDSO");
  const Elf64_Ehdr *header = (const void *)image;
  const Elf64_Shdr *sections = (const void *)(image + header->e_shoff);
  for (const Elf64_Shdr *table = sections; table < sections + header->e_shnum; table++) {
    if (table->sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (const void *)(image + table->sh_offset);
    const char *names = image + sections[table->sh_link].sh_offset;
    for (size_t i = 0; i < table->sh_size / sizeof *symbols; i++)
      if (strcmp(names + symbols[i].st_name, name) == 0) return symbols[i].st_value;
  }
  return 0;
}

// Replaces the start of a function with "mov $value, %eax" and three more bytes. Returns its address, or 0 if it is
// missing.
static Address patch(const Thread *thread, Address base, const char *name, uint32_t value, const char rest[3]) {
  Address address = base + find_function(name);
  if (address == base) return 0;
  uint64_t code = 0xb8 | (uint64_t)value << 8;
  memcpy((char *)&code + 5, rest, 3);
  if (ptrace(PTRACE_POKETEXT, thread->tid, address, code) < 0) fail("cannot redirect the vDSO: %s", strerror(errno));
  return address;
}

static void redirect(const Thread *thread, Address base, const char *name, const char *code) {
  // jmp *%rax
  patch(thread, base, name, SHARED + offsetof(Shared, code) + (code - shared_clock_gettime), "\xff\xe0");
}

// Makes a thread that is stopped after a call run another one, with the SYSCALL instruction at the given address.
static int64_t inject_call(Thread *thread, Address instruction, int call, const Register args[ARGUMENTS]) {
  thread->registers.rip = instruction;
  answer(thread, call);
  while (continue_thread(thread, PTRACE_SYSCALL, 0) >> 8 == SIGSTOP) thread->probe_steps = 0;
  return execute(thread, call, args);
}

// Sets up what does not survive an exec, in a thread that is stopped in one.
static void finish_exec(Thread *thread, Address instruction) {
  continue_thread(thread, PTRACE_SYSCALL, 0);
  struct user_regs_struct start = thread->registers;
  // Signals that were pending at the exec must wait. Only that of the watchdog cannot be blocked.
  uint64_t mask;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &(uint64_t){UINT64_MAX});
  int64_t address = inject_call(thread, instruction, SYS_shmat, (Register[ARGUMENTS]){segment, SHARED, SHM_EXEC});
  if (address != SHARED) fail("cannot share the clock with the program: %s", strerror(-address));
  // Some hypervisors cannot trap CPUID. The program then still works, but may not repeat.
  if (may_use_transactions(thread))
    inject_call(thread, instruction, SYS_arch_prctl, (Register[ARGUMENTS]){ARCH_SET_CPUID, 0});
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  thread->registers = start;
}

void redirect_vdso(Thread *thread, Address base) {
  // syscall; ret
  Address getcpu = patch(thread, base, "__vdso_getcpu", SYS_getcpu, "\x0f\x05\xc3");
  // cltq; ret
  patch(thread, base, "__vdso_getrandom", -ENOSYS, "\x48\x98\xc3");
  redirect(thread, base, "__vdso_clock_gettime", shared_clock_gettime);
  redirect(thread, base, "__vdso_gettimeofday", shared_gettimeofday);
  redirect(thread, base, "__vdso_time", shared_time);
  finish_exec(thread, getcpu + 5);
}
