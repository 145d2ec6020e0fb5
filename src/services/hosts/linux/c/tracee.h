#pragma once

#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/types.h>

enum { MAX_THREADS = 4096 };

extern Thread *threads[MAX_THREADS];
extern int thread_count;
// Newest first, including those that have ended.
extern Process *processes;

Thread *add_thread(Process *, pid_t tid);
Process *add_process(Process *parent, pid_t pid);
Thread *thread_with_id(pid_t id);
void adopt_child(Thread *parent, int event);
void remove_ended_threads(void);
void kill_process(Process *);
void kill_all(void);
bool peek(const Thread *, Address, void *to, size_t length);
bool poke(const Thread *, Address, const void *from, size_t length);
void read_proc(const Thread *, const char *name, char *text, size_t size);
FILE *open_memory_map(const Thread *);

// The results of continue_thread() and find_spin() that are not the status of a stop.
enum { ENDED = -1, SPINS = -2, COMPUTES = -3 };
int continue_thread(Thread *, int request, int signal);
