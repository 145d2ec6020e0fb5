/* Lets the requests of a simulated PostgreSQL overlap, although computing takes no virtual time. A backend sometimes
   sleeps after a statement has taken its snapshot, and before a commit. The hooks of the server see every statement:
   also those in a text with several, in a pipeline and in a function. Their signatures are the same in all versions, so
   its headers are not needed. */
#include "../../hosts/extension.h"

#include <pthread.h>
#include <stdint.h>
#include <string.h>
#include <sys/random.h>

/* Each pause costs another turn of the server. */
enum { STATEMENTS_PER_PAUSE = 8, COMMITS_PER_PAUSE = 4, MAX_PAUSE_MICROS = 4000 };
/* A trigger or a loop can run thousands of statements, which must not add up to a timeout. */
enum { MAX_PAUSES_PER_REQUEST = 3 };
enum { XACT_EVENT_PRE_COMMIT = 5 };

extern volatile sig_atomic_t ProcDiePending;
extern char *application_name;
extern void (*ExecutorStart_hook)(void *query, int flags);
void standard_ExecutorStart(void *query, int flags);
void RegisterXactCallback(void (*callback)(int event, void *argument), void *argument);
uint32_t GetTopTransactionIdIfAny(void);
int64_t GetCurrentStatementStartTimestamp(void);

static void maybe_pause(uint32_t one_in) {
  static int64_t request;
  static int pauses;
  /* The simulation's own sessions need their replies at once. */
  if (strcmp(application_name, "capcheck-internal") == 0) return;
  if (request != GetCurrentStatementStartTimestamp()) pauses = 0;
  request = GetCurrentStatementStartTimestamp();
  uint32_t draw;
  if (pauses == MAX_PAUSES_PER_REQUEST || getrandom(&draw, sizeof draw, 0) < 0 || draw % one_in != 0) return;
  pauses++;
  sleep_in_simulation(draw / one_in % MAX_PAUSE_MICROS, &ProcDiePending);
}

static void on_statement(void *query, int flags) {
  maybe_pause(STATEMENTS_PER_PAUSE);
  standard_ExecutorStart(query, flags);
}

static void on_transaction(int event, void *argument) {
  (void)argument;
  /* A transaction without an id has written nothing. */
  if (event == XACT_EVENT_PRE_COMMIT && GetTopTransactionIdIfAny() != 0) maybe_pause(COMMITS_PER_PAUSE);
}

/* Registering allocates memory of the server, which has not started yet in the constructor. */
static void on_new_backend(void) { RegisterXactCallback(on_transaction, 0); }

__attribute__((constructor)) static void install_hooks(void) {
  ExecutorStart_hook = on_statement;
  pthread_atfork(0, 0, on_new_backend);
}
