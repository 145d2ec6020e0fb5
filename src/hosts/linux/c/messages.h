// The messages between capcheck and a session. messages.ts has the same list, and describes their fields.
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
_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
void report_unavailable(const char *feature);
void check_output_size(size_t length);
bool read_exactly(int fd, void *to, size_t length);
bool write_exactly(int fd, const void *from, size_t length);
char *extend(Buffer *, size_t length);
