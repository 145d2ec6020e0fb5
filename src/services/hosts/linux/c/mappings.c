// Shared mappings. The supervisor does not see the writes to them, only their creation and their syncs.
#include "mappings.h"

#include "arguments.h"
#include "descriptors.h"
#include "disk.h"
#include "file-times.h"
#include "mapped-times.h"
#include "mapped-writes.h"
#include "messages.h"
#include "paths.h"
#include "rdrand.h"
#include "status.h"
#include "syncs.h"
#include "tracee.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

typedef struct {
  Address from, to;
  uint64_t offset;
  bool is_writable;
  File **file;
} Mapping;

// Reads the next shared mapping in a range of addresses, and cuts it to that range.
static bool read_mapping(FILE *maps, Address from, Address to, Mapping *mapping) {
  char mode[5];
  unsigned high, low;
  uint64_t start, end, offset, inode;
  while (fscanf(maps, "%lx-%lx %4s %lx %x:%x %lu%*[^\n]", &start, &end, mode, &offset, &high, &low, &inode) == 7 &&
         start < to) {
    if (end <= from || mode[3] != 's') continue;
    File *shown = file_of(&(struct stat){.st_dev = makedev(high, low), .st_ino = inode});
    *mapping =
        (Mapping){MAX(start, from), MIN(end, to), offset + MAX(start, from) - start, mode[1] == 'w', &shown->mapped};
    return true;
  }
  return false;
}

static void map_file(Thread *thread, int copy) {
  struct stat status;
  char path[PAGE];
  File *file = examine_file(copy, &status);
  int64_t address = execute_unchanged(thread);
  if (address < 0) return;
  Mapping mapping;
  FILE *maps = open_memory_map(thread);
  if (read_mapping(maps, address, address + 1, &mapping)) *mapping.file = file;
  fclose(maps);
  // Every Java process maps a file of statistics.
  if (!(mmap_args(thread).prot & PROT_WRITE) || (path_of(copy, path) && strstr(path, "/hsperfdata_"))) return;
  if (file->mapper != thread->process->pid && thread_with_id(file->mapper)) report_limit("shared-memory");
  file->mapper = thread->process->pid;
  thread->process->has_shared_memory = true;
  if (status.st_nlink == 0 || (file->volume != DATA_VOLUME && file->volume != TMP_VOLUME)) return;
  if (is_on_disk(file, &status)) keep_copy(file, copy);
  watch_mapped_file(file, copy);
}

static void on_mmap(Thread *thread) {
  struct mmap_args args = mmap_args(thread);
  if (!(args.flags & MAP_SHARED)) return on_map_code(thread);
  if (args.flags & MAP_ANONYMOUS) {
    thread->process->has_shared_memory = true;
    return;
  }
  int copy = copy_descriptor(thread->process, args.fd);
  // Linux treats the mapping of a descriptor that cannot write as a private one.
  if (copy >= 0 && (fcntl(copy, F_GETFL) & O_ACCMODE) == O_RDWR) map_file(thread, copy);
  close(copy);
}

PROTOTYPE(msync, Address addr, size_t length, int flags);

// POSIX lets the times of a file change as late as here. In Linux, MS_ASYNC writes nothing.
static void on_msync(Thread *thread) {
  struct msync_args args = msync_args(thread);
  if (execute_unchanged(thread) < 0 || args.length == 0) return;
  notice_mapped_writes();
  FILE *maps = open_memory_map(thread);
  for (Mapping mapping; read_mapping(maps, args.addr, args.addr + args.length, &mapping);) {
    if (!*mapping.file) continue;
    if (mapping.is_writable && !renew_watch(*mapping.file)) mark_modified(*mapping.file);
    if (args.flags & MS_SYNC)
      request_sync(thread, -1, *mapping.file, mapping.offset, mapping.offset + mapping.to - mapping.from);
  }
  fclose(maps);
}

// mprotect has no handler, since runtimes call it very often. It can make a mapping writable unnoticed.
void check_mappings(void) {
  for (int i = 0; i < thread_count; i++) {
    if (threads[i]->has_ended || threads[i]->tid != threads[i]->process->pid) continue;
    FILE *maps = open_memory_map(threads[i]);
    for (Mapping mapping; read_mapping(maps, 0, UINT64_MAX, &mapping);) {
      const File *file = *mapping.file;
      if (mapping.is_writable && file && file->volume == DATA_VOLUME && !file->mapper) report_limit("mapped-writes");
    }
    fclose(maps);
  }
}

const Call mapping_calls[] = {{SYS_mmap, on_mmap}, {SYS_msync, on_msync}, {0}};
