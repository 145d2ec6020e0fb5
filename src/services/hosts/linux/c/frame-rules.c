// Reads the unwind tables of a program (.eh_frame; see section 6.4 of DWARF 5). Compilers for C, C++ and Rust omit
// frame pointers, but always write these tables. Only the forms that they use for ordinary functions are supported.
#include "frame-rules.h"

#include "tracee.h"

// The version, and the encodings of the three fields of .eh_frame_hdr. All linkers choose the same.
enum { TABLE_FORMAT = 0x3b031b01 };
enum { DWARF_RBP = 6, DWARF_RSP = 7, MAX_ENTRY_BYTES = 1 << 15, MAX_OPERATION_BYTES = 32 };
// The first three have an operand in their low bits.
enum { CFA_ADVANCE = 0x40, CFA_OFFSET = 0x80, CFA_RESTORE = 0xc0, CFA_OPERAND = 0x3f };
enum { CFA_NOP, CFA_ADVANCE_1 = 2, CFA_ADVANCE_2, CFA_ADVANCE_4, CFA_REMEMBER = 10, CFA_RECALL };
enum { CFA_DEFINE = 12, CFA_DEFINE_REGISTER, CFA_DEFINE_OFFSET, CFA_ARGUMENTS_SIZE = 0x2e };

static uint64_t read_leb128(const uint8_t **next) {
  uint64_t value = 0;
  for (int shift = 0; shift < 56; shift += 7) {
    uint8_t byte = *(*next)++;
    value |= (uint64_t)(byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  return value;
}

// Runs the operations of a function's entry, up to the instruction at this offset in the function.
static FrameRule interpret_entry(const uint8_t *next, const uint8_t *end, uint64_t offset) {
  FrameRule rule = {.size = sizeof(Address)}, remembered = rule;
  for (uint64_t position = 0; next < end && position <= offset;) {
    uint8_t code = *next++, operand = code & CFA_OPERAND;
    switch (code > CFA_OPERAND ? code - operand : code) {
    case CFA_NOP:
      break;
    case CFA_ADVANCE:
      position += operand;
      break;
    case CFA_ADVANCE_1:
    case CFA_ADVANCE_2:
    case CFA_ADVANCE_4:
      for (int i = 0; i < 1 << (code - CFA_ADVANCE_1); i++) position += (uint64_t)*next++ << 8 * i;
      break;
    case CFA_OFFSET: {
      int64_t words = read_leb128(&next);
      if (operand == DWARF_RBP) rule.saved_rbp = -8 * words;
      break;
    }
    case CFA_RESTORE:
      if (operand == DWARF_RBP) rule.saved_rbp = 0;
      break;
    case CFA_REMEMBER:
      remembered = rule;
      break;
    case CFA_RECALL:
      rule = remembered;
      break;
    case CFA_DEFINE:
    case CFA_DEFINE_REGISTER: {
      uint64_t base = read_leb128(&next);
      if (base != DWARF_RBP && base != DWARF_RSP) return (FrameRule){0};
      rule.is_from_rbp = base == DWARF_RBP;
      if (code == CFA_DEFINE) rule.size = read_leb128(&next);
      break;
    }
    case CFA_DEFINE_OFFSET:
      rule.size = read_leb128(&next);
      break;
    case CFA_ARGUMENTS_SIZE:
      read_leb128(&next);
      break;
    default:
      return (FrameRule){0};
    }
  }
  return rule;
}

// Returns the entry of the last function that begins at or before an instruction, or 0.
static Address find_unwind_entry(const Thread *thread, Address table, Address instruction) {
  struct {
    uint32_t format, section, count;
  } header;
  struct {
    int32_t function, entry;
  } row;
  if (!table || !peek(thread, table, &header, sizeof header) || header.format != TABLE_FORMAT) return 0;
  Address entry = 0;
  for (uint64_t low = 0, high = header.count; low < high;) {
    uint64_t middle = (low + high) / 2;
    if (!peek(thread, table + sizeof header + middle * sizeof row, &row, sizeof row)) return 0;
    if (table + row.function > instruction) {
      high = middle;
    } else {
      entry = table + row.entry;
      low = middle + 1;
    }
  }
  return entry;
}

// `table` is the address of .eh_frame_hdr, or 0. Code without an entry, such as Go's, is taken to have frame pointers.
FrameRule frame_rule(const Thread *thread, Address table, Address instruction) {
  static const FrameRule FRAME_POINTER = {.size = 16, .is_from_rbp = true, .saved_rbp = -16};
  struct EntryHeader {
    uint32_t length, common;
    int32_t function;
    uint32_t function_size;
  } header;
  Address entry = find_unwind_entry(thread, table, instruction);
  if (!entry || !peek(thread, entry, &header, sizeof header)) return FRAME_POINTER;
  uint64_t offset = instruction - (entry + offsetof(struct EntryHeader, function) + header.function);
  if (offset >= header.function_size) return FRAME_POINTER;

  // The padding keeps a malformed last operation within the buffer.
  static uint8_t bytes[MAX_ENTRY_BYTES + MAX_OPERATION_BYTES];
  size_t length = sizeof header.length + header.length - sizeof header;
  if (length > MAX_ENTRY_BYTES || !peek(thread, entry + sizeof header, bytes, length)) return (FrameRule){0};
  // The first byte counts those that concern exceptions.
  return interpret_entry(bytes + 1 + bytes[0], bytes + length, offset);
}
