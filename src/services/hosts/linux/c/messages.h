// The messages between capcheck and a session. messages.ts has the same list, and describes their fields.
#pragma once

#include "buffer.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef enum {
  // To the session.
  CONFIGURE,
  ISOLATE,
  SEED,
  SPAWN,
  INPUT,
  TERMINATE,
  KILL,
  LOSE_POWER,
  DISK,
  FOLLOW,
  SYNCED,
  FAILED_PAGES,
  RESTORE_BYTES,
  RESTORE_SIZE,
  RELEASE,
  ACCEPT,
  OPEN,
  ACKNOWLEDGE,
  ERROR,
  OPEN_WINDOW,
  CLOSE_WINDOW,
  RELEASE_THREAD,
  STEP,
  // In both directions.
  DATA,
  END,
  DATAGRAM,
  UNREACHABLE,
  MOVE,
  EXCHANGE,
  // From the session.
  OUTPUT,
  LOG,
  EXIT,
  LISTEN,
  UNLISTEN,
  CONNECT,
  OPTIONS,
  READ,
  FULL,
  CLOSE,
  RESET,
  HOLD,
  BEFORE_WRITE,
  WRITE,
  RESIZE,
  DELETE,
  SYNC,
  SYNC_VOLUME,
  EVICT,
  SPACE,
  STALL,
  STALL_ENDED,
  LIMIT,
  STOP,
  PATH,
  FAILURE,
  INTERNAL_ERROR,
  IDLE,
} MessageType;

// Its bytes follow it.
typedef struct {
  int32_t type, id, values[3];
  uint32_t length;
} Message;
_Static_assert(sizeof(Message) == 24, "messages.ts repeats this size");

bool receive_batch(Buffer *);
void begin_batch(void);
void emit(Message, const void *bytes);
char *reserve_message(Message);
bool is_batch_large(void);
bool send_batch(void);
void report_limit(const char *name);
void check_output_size(size_t length);
