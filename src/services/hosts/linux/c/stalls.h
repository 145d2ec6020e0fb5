#pragma once

#include "messages.h"
#include "thread.h"

#include <stdbool.h>
#include <stdint.h>

void open_window(Message, int64_t start);
void close_window(int id);
void close_all_windows(void);
void prepare_stalls(bool has_input);
bool stall_at_call(Thread *);
bool stall_at_clock(Thread *);
void release_thread(int virtual_tid);
bool is_any_thread_stalled(void);
