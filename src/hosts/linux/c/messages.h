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
  SYNC,
  LOSE_POWER,
  ACCEPT,
  OPEN,
  ERROR,
  STEP,
  // In both directions.
  DATA,
  END,
  // From the session.
  OUTPUT,
  EXIT,
  LISTEN,
  UNLISTEN,
  CONNECT,
  KEEP_ALIVE,
  CLOSE,
  RESET,
  UNAVAILABLE,
  STOP,
  FAILURE,
  IDLE,
} MessageType;

// Its bytes follow it.
typedef struct {
  int32_t type, id, values[3];
  uint32_t length;
} Message;

bool receive_batch(Buffer *);
void emit(Message, const void *bytes);
void send_batch(void);
void report_unavailable(const char *feature);
void check_output_size(size_t length);
