import { utf8Of } from '../bytes.ts';
import type { RecordSink } from './format.ts';
import { HistoryError } from '../history-error.ts';
import { lineBlocks } from './lines.ts';
import { type LoggedTransaction, SessionLog } from './session-log.ts';

type Integer = number | bigint;
type Fields = [key: Integer, value: Integer, session: Integer, transaction: Integer];

const TAB = 9;
const RETURN = 13;
const NEWLINE = 10;
const SPACE = 32;
const OPEN = 40;
const CLOSE = 41;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const R = 114;
const W = 119;

/**
 * Reads the text format of Plume and PolySI: `r(key,value,session,transaction)` or `w(…)`, one operation on each line.
 * The transaction -1 stands for all aborted ones.
 */
export async function readPlume(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  const log = new SessionLog();
  const sessions = new Map<Integer, Map<Integer, LoggedTransaction>>();
  const fields: Fields = [0, 0, 0, 0];
  let line = 1;
  // Convert Buffers to plain Uint8Arrays. The scanner is faster when V8 sees only one array type.
  for await (const { bytes } of lineBlocks(chunks))
    readLines(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
  log.emit(sink);

  function readLines(bytes: Uint8Array): void {
    let transaction: LoggedTransaction | undefined;
    for (let at = 0; at < bytes.length; at++, line++) {
      const start = (at = skipSpaces(bytes, at));
      if (isLineEnd(bytes, at)) continue;
      const lastNumber = fields[3];
      at = scanStep(bytes, start, fields);
      if (at === -1 || !isLineEnd(bytes, at))
        throw new HistoryError('invalid line; expected r(key,value,session,transaction) or w(…)', { line });
      // A transaction's lines are usually adjacent, so look the transaction up only when it changes.
      if (transaction?.session !== fields[2] || fields[3] !== lastNumber || !transaction.isCommitted)
        transaction = transactionOf(fields[2], fields[3]);
      log.addStep(transaction, bytes[start] === W, fields[0], fields[1]);
    }
  }

  function transactionOf(session: Integer, number: Integer): LoggedTransaction {
    if (number === -1) return log.add(Number(session), line, false);
    const known = sessions.getOrInsertComputed(session, () => new Map());
    return known.getOrInsertComputed(number, () => log.add(Number(session), line, true));
  }
}

/** Reads a step into `fields`, without allocating strings. Returns the position after it, or -1 if it is invalid. */
function scanStep(bytes: Uint8Array, start: number, fields: Fields): number {
  if ((bytes[start] !== R && bytes[start] !== W) || bytes[start + 1] !== OPEN) return -1;
  let at = start + 2;
  for (let field = 0; field < fields.length; field++) {
    const isLast = field === fields.length - 1;
    const isAborted = isLast && bytes[at] === MINUS;
    const first = isAborted ? ++at : at;
    let number = 0;
    for (let digit = bytes[at]! - ZERO; digit >= 0 && digit <= 9; digit = bytes[++at]! - ZERO)
      number = 10 * number + digit;
    if (at === first || bytes[at] !== (isLast ? CLOSE : COMMA) || (isAborted && number !== 1)) return -1;
    if (number > Number.MAX_SAFE_INTEGER) fields[field] = BigInt(utf8Of(bytes.subarray(first, at)));
    else fields[field] = isAborted ? -1 : number;
    at = skipSpaces(bytes, at + 1);
  }
  return at;
}

function skipSpaces(bytes: Uint8Array, start: number): number {
  let at = start;
  while (bytes[at] === SPACE || bytes[at] === TAB || bytes[at] === RETURN) at++;
  return at;
}

function isLineEnd(bytes: Uint8Array, at: number): boolean {
  return at === bytes.length || bytes[at] === NEWLINE;
}
