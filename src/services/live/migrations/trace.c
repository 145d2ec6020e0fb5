// Usage: trace RECORDS SENT PROGRAM [ARGUMENT]...
//
// Runs a program, and records what it and its descendants use. Unlike a preloaded library, ptrace also sees static
// programs. SENT receives the bytes that they write to sockets. Each record in RECORDS is a letter, a text and a zero:
//   r, m  a path that was looked up, and existed or was missing     l  a folder that was listed
//   w     a path that may have been changed
//   c     "PORT ADDRESS" of a connection                            u  the path of a connected Unix socket
//   ?     a call that could not be read
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

// One letter for each argument: d is the folder of the next path, r a path to read, w a path to change, and o a path
// whose flags follow. For the other letters, see record_call. A call with ! fails as on an older kernel.
static const struct {
  int number;
  const char *arguments;
} CALLS[] = {
#ifdef SYS_open
    {SYS_open, "o"},           {SYS_stat, "r"},        {SYS_lstat, "r"},       {SYS_access, "r"},
    {SYS_readlink, "r"},       {SYS_creat, "w"},       {SYS_mkdir, "n"},       {SYS_rmdir, "w"},
    {SYS_unlink, "w"},         {SYS_rename, "ww"},     {SYS_link, "rw"},       {SYS_symlink, "-w"},
    {SYS_chmod, "w"},          {SYS_getdents, "l"},
#endif
    {SYS_openat, "do"},        {SYS_newfstatat, "dr"}, {SYS_statx, "dr"},      {SYS_faccessat, "dr"},
    {SYS_faccessat2, "dr"},    {SYS_readlinkat, "dr"}, {SYS_execve, "r"},      {SYS_execveat, "dr"},
    {SYS_chdir, "r"},          {SYS_mkdirat, "dn"},    {SYS_unlinkat, "dw"},   {SYS_renameat, "dwdw"},
    {SYS_renameat2, "dwdw"},   {SYS_linkat, "drdw"},   {SYS_symlinkat, "-dw"}, {SYS_truncate, "w"},
    {SYS_fchmodat, "dw"},      {SYS_getdents64, "l"},  {SYS_connect, "-c"},    {SYS_write, "sb"},
    {SYS_sendto, "sb"},        {SYS_writev, "sv"},     {SYS_sendmsg, "sm"},    {SYS_openat2, "!"},
    {SYS_io_uring_setup, "!"},
};
enum { CALL_COUNT = sizeof CALLS / sizeof *CALLS, FAILED = 125, NOT_FOUND = 127 };

static FILE *records, *sent;
static pid_t thread;

static void record(char kind, const char *text) { fprintf(records, "%c%s%c", kind, text, 0); }

// A call with a bad argument, or in a killed process, has no effect and so leaves no gap.
static ssize_t checked(ssize_t result) {
  if (result < 0 && errno != EFAULT && errno != ENOENT && errno != ESRCH) record('?', "");
  return result;
}

static ssize_t peek(unsigned long address, void *buffer, size_t size) {
  struct iovec local = {buffer, size}, remote = {(void *)address, size};
  return checked(process_vm_readv(thread, &local, 1, &remote, 1, 0));
}

static const char *read_link(const char *name) {
  static char target[PATH_MAX];
  char link[64];
  snprintf(link, sizeof link, "/proc/%d/%s", thread, name);
  ssize_t length = checked(readlink(link, target, sizeof target - 1));
  target[length < 0 ? 0 : length] = 0;
  return target;
}

static const char *path_of(int descriptor) {
  char name[32];
  snprintf(name, sizeof name, "fd/%d", descriptor);
  return read_link(descriptor == AT_FDCWD ? "cwd" : name);
}

static void record_path(char kind, int folder, unsigned long address) {
  char name[PATH_MAX] = "", path[2 * PATH_MAX];
  if (peek(address, name, sizeof name - 1) <= 0 || !*name) return;
  if (*name == '/') strcpy(path, name);
  else snprintf(path, sizeof path, "%s/%s", path_of(folder), name);
  int exists = access(path, F_OK) == 0;
  if (kind == 'n') kind = exists ? 'r' : 'w';
  record(kind == 'r' && !exists ? 'm' : kind, path);
}

static char kind_of_open(int flags) {
  return (flags & O_TMPFILE) != O_TMPFILE && flags & (O_ACCMODE | O_CREAT | O_TRUNC) ? 'w' : 'r';
}

static void record_connection(unsigned long address, size_t size) {
  union {
    char bytes[sizeof(struct sockaddr_storage)];
    struct sockaddr_un local;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  } peer = {{0}};
  char text[INET6_ADDRSTRLEN];
  if (peek(address, &peer, size < sizeof peer ? size : sizeof peer - 1) <= 0) return;
  int family = peer.v4.sin_family;
  if (family == AF_UNIX) record('u', peer.local.sun_path);
  else if (inet_ntop(family, family == AF_INET ? (void *)&peer.v4.sin_addr : &peer.v6.sin6_addr, text, sizeof text))
    fprintf(records, "c%d %s%c", ntohs(peer.v4.sin_port), text, 0);
}

static void copy_bytes(unsigned long address, size_t size) {
  char buffer[65536];
  for (ssize_t length; size > 0; address += length, size -= length) {
    length = peek(address, buffer, size < sizeof buffer ? size : sizeof buffer);
    if (length <= 0) return;
    fwrite(buffer, 1, length, sent);
  }
}

static void copy_vectors(unsigned long address, size_t count) {
  struct iovec part;
  for (size_t i = 0; i < count && peek(address + i * sizeof part, &part, sizeof part) > 0; i++)
    copy_bytes((unsigned long)part.iov_base, part.iov_len);
}

static void record_call(const char *letter, const uint64_t *argument) {
  int folder = AT_FDCWD;
  struct msghdr message;
  for (; *letter; letter++, argument++) switch (*letter) {
    case 'd':
      folder = *argument;
      break;
    case 'r':
    case 'w':
    case 'n':
      record_path(*letter, folder, *argument);
      break; // n: a path that changes only if it is new
    case 'o':
      record_path(kind_of_open(argument[1]), folder, *argument);
      break;
    case 'l':
      record('l', path_of(*argument));
      break;
    case 'c':
      record_connection(*argument, argument[1]);
      break;
    case 's': // The data counts only for a socket. The standard streams may be sockets too.
      if ((int)*argument <= STDERR_FILENO || strncmp(path_of(*argument), "socket:", 7) != 0) return;
      break;
    case 'b':
      copy_bytes(*argument, argument[1]);
      break;
    case 'v':
      copy_vectors(*argument, argument[1]);
      break;
    case 'm':
      if (peek(*argument, &message, sizeof message) > 0)
        copy_vectors((unsigned long)message.msg_iov, message.msg_iovlen);
    }
}

static int install_filter(void) {
  struct sock_filter rules[2 * CALL_COUNT + 2] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr))};
  for (int i = 0; i < CALL_COUNT; i++) {
    unsigned action = *CALLS[i].arguments == '!' ? SECCOMP_RET_ERRNO | ENOSYS : SECCOMP_RET_TRACE | i;
    rules[2 * i + 1] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, CALLS[i].number, 0, 1);
    rules[2 * i + 2] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action);
  }
  rules[2 * CALL_COUNT + 1] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  struct sock_fprog filter = {2 * CALL_COUNT + 2, rules};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter);
}

static pid_t start(char **argv) {
  pid_t program = fork();
  if (program == 0) {
    if (ptrace(PTRACE_TRACEME, 0, 0, 0) || raise(SIGSTOP) || install_filter()) _exit(FAILED);
    execvp(*argv, argv);
    _exit(NOT_FOUND);
  }
  long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                 PTRACE_O_TRACEVFORK | PTRACE_O_EXITKILL;
  if (waitpid(program, 0, 0) < 0 || ptrace(PTRACE_SETOPTIONS, program, 0, options)) _exit(FAILED);
  ptrace(PTRACE_CONT, program, 0, 0);
  return program;
}

static void handle_stop(int event, long signal) {
  struct __ptrace_syscall_info call;
  // The kernel opens a script's interpreter without a call.
  if (event == PTRACE_EVENT_EXEC) record('r', read_link("exe"));
  if (event == PTRACE_EVENT_SECCOMP && checked(ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof call, &call)) > 0)
    record_call(CALLS[call.seccomp.ret_data % CALL_COUNT].arguments, call.seccomp.args);
  // Each new thread begins with SIGSTOP.
  ptrace(PTRACE_CONT, thread, 0, event || signal == SIGSTOP ? 0 : signal);
}

// The tracer is a separate process, since a daemon that the program leaves behind cannot run without it.
int main(int argc, char **argv) {
  int result[2], status, code = FAILED;
  if (argc < 4 || !(records = fopen(argv[1], "ae")) || !(sent = fopen(argv[2], "ae")) || pipe2(result, O_CLOEXEC))
    return FAILED;
  if (fork() != 0) {
    close(result[1]);
    return read(result[0], &code, sizeof code) > 0 ? code : FAILED;
  }
  pid_t program = start(argv + 3);
  setsid();
  close(STDOUT_FILENO);
  close(STDERR_FILENO);
  while ((thread = waitpid(-1, &status, __WALL)) > 0) {
    if (WIFSTOPPED(status)) handle_stop(status >> 16, WSTOPSIG(status));
    else if (thread == program) {
      code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
      if (fflush(NULL) != 0 || write(result[1], &code, sizeof code) < 0) return FAILED;
    }
  }
}
