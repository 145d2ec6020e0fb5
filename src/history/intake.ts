import { isPlainObject, setOwn } from './canonical.ts';
import { HistoryError, show } from './history-error.ts';
import type { Operation, Process } from './operation.generated.ts';
import { codeOfType, INFO, INVOKE, splitPair } from './operation.ts';

interface IntakeOptions {
  /**
   * Accepts the irregularities of Jepsen's own histories: a process continues after `info` (it gets a new number),
   * `time` goes back or is -1, indices have gaps or are -1, and histories of transactions lack `process` and `f`.
   */
  readonly renumber: boolean;
  /** Splits the value `[key, value]` of client operations; the key becomes the extra field `key`. */
  readonly independent: boolean;
}

/** Converts the records of a file into operations, one by one: fills in optional fields and validates the others. */
export class Intake {
  readonly independent: boolean;
  readonly renumber: boolean;
  readonly sequence: Sequence;
  readonly #renumbering = new Renumbering();
  #anonymous: number | undefined;
  #anonymousCount = 0;

  constructor({ renumber, independent }: IntakeOptions) {
    this.renumber = renumber;
    this.independent = independent;
    this.sequence = new Sequence(renumber);
  }

  /** @throws HistoryError without file and line, for a field that violates the schema or the order of the history */
  accept(record: unknown): Operation {
    if (!isPlainObject(record)) return validateOperation(record);
    const timed = !this.#isAbsent(record['time']);
    const operation = validateOperation(this.#fill(record));

    this.sequence.advance(operation.index, operation.time, timed);
    const { process, type } = operation;
    if (typeof process === 'number') {
      operation.process = this.nameClient(process, codeOfType(type));
      if (operation.process !== process) operation['client'] ??= `client ${process}`;
    } else if (this.#isClient(process, type)) {
      operation['client'] ??= process;
      operation.process = this.#renumbering.rename(process, codeOfType(type));
    }
    const pair = this.independent ? splitPair(operation) : undefined;
    if (pair !== undefined) [operation['key'], operation.value] = pair;
    return operation;
  }

  /**
   * The process number for the next event of a client.
   *
   * @param process number in the file
   * @param type code of a type
   */
  nameClient(process: number, type: number): number {
    return this.renumber ? this.#renumbering.rename(process, type) : process;
  }

  /** Whether a named process is a client: it invokes operations and is not Jepsen's nemesis. */
  #isClient(name: string, type: Operation['type']): boolean {
    return this.renumber && name !== 'nemesis' && (type === 'invoke' || this.#renumbering.knows(name));
  }

  /** Returns all fields of an operation in a fixed order, followed by the extra ones. */
  #fill(record: Readonly<Record<string, unknown>>): Record<string, unknown> {
    const { type, f, value = null } = record;
    // Large integers, such as hashes, are names of clients.
    const process = typeof record['process'] === 'bigint' ? String(record['process']) : record['process'];
    const operation: Record<string, unknown> = {
      index: this.#isAbsent(record['index']) ? this.sequence.nextIndex : record['index'],
      time: this.#isAbsent(record['time']) ? this.sequence.nextTime : record['time'],
      process: this.renumber ? (process ?? this.#anonymousProcess(type)) : process,
      type,
      f: this.renumber && isTransaction(value) ? (f ?? 'txn') : f,
      value,
    };
    for (const name in record) if (!Object.hasOwn(operation, name)) setOwn(operation, name, record[name]);
    return operation;
  }

  /** Whether a field has no value. Jepsen writes -1 for a missing index or time, Knossos nil. */
  #isAbsent(field: unknown): boolean {
    return field === undefined || field === null || (field === -1 && this.renumber);
  }

  /**
   * The process for a record without one. A completion belongs to the only pending invocation; each invocation is a new
   * process.
   */
  #anonymousProcess(type: unknown): number | undefined {
    if (type !== 'invoke') {
      const open = this.#anonymous;
      this.#anonymous = undefined;
      return open;
    }
    if (this.#anonymous !== undefined)
      throw new HistoryError('is missing; operations without one must not overlap', { field: 'process' });
    this.#anonymous = this.#anonymousCount++;
    return this.#anonymous;
  }
}

function isTransaction(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((operation) => Array.isArray(operation));
}

/** In logs with fewer operations, clock differences between writers may be as long as the log. */
const FEWEST_IN_LOG = 8;

/**
 * Fills in missing indices and times of successive operations, and checks given ones. Exact mode: indices count from 0
 * without gaps, and time never goes back. Approximate mode: indices ascend, and time may go back a little.
 */
export class Sequence {
  readonly #approximate: boolean;
  #index = -1;
  #time = 0;
  #earliest = Infinity;
  #latest = -Infinity;
  #timed = false;
  #length = 0;

  constructor(approximate: boolean) {
    this.#approximate = approximate;
  }

  get nextIndex(): number {
    return this.#index + 1;
  }

  /** The last given time; the position, if there is none. */
  get nextTime(): number {
    return this.#timed ? this.#time : this.#length;
  }

  /** Whether operations have given times. */
  get isTimed(): boolean {
    return this.#timed;
  }

  /** `advance` for an index and a time that are negative if they are missing. Returns the index. */
  take(index: number, time: number): number {
    const here = index < 0 ? this.nextIndex : index;
    this.advance(here, time < 0 ? this.nextTime : time, time >= 0);
    return here;
  }

  /**
   * @param timed whether `time` was given, not taken from `nextTime`
   * @throws HistoryError for an index out of order or, in exact mode, time that goes back
   */
  advance(index: number, time: number, timed: boolean): void {
    const next = this.nextIndex;
    if (index < next)
      throw new HistoryError(`${index} comes after ${this.#index}; expected ${next}`, { field: 'index' });
    if (index > next && !this.#approximate)
      throw new HistoryError(`${index} leaves a gap; expected ${next}`, { field: 'index' });
    if (time < this.#time) this.#checkReturn(time);
    this.#earliest = Math.min(this.#earliest, time);
    this.#latest = Math.max(this.#latest, time);
    this.#index = index;
    this.#time = time;
    this.#timed ||= timed;
    this.#length++;
  }

  /**
   * Tolerates small clock differences, but rejects a time near the start, which indicates several concatenated logs.
   */
  #checkReturn(time: number): void {
    const back = `time goes back from ${this.#time} to ${time}`;
    if (!this.#approximate) throw new HistoryError(back, { field: 'time' });
    const isAnew = this.#length >= FEWEST_IN_LOG && this.#latest - time > (this.#latest - this.#earliest) / 2;
    if (!isAnew) return;
    throw new HistoryError(
      `${back}: if these are several logs, one after the other, have them put in order by --sort (\`sorted\`)`,
      { field: 'time' },
    );
  }
}

/**
 * Assigns a new process number to a client that continues after `info`, as Jepsen does at run time: histories of older
 * tools reuse the number. Numbers without reuse stay unchanged. A client with a name gets the next free number.
 */
export class Renumbering {
  /** 1 for a client with a small number that is kept and not retired. */
  readonly #isPlain = new Uint8Array(1024);
  readonly #current: Map<Process, number> = new Map();
  readonly #retired: Set<Process> = new Set();
  readonly #taken: Set<number> = new Set();
  #greatest = -1;

  /**
   * The process number in the history for the next event of `process`.
   *
   * @param type code of a type
   */
  rename(process: Process, type: number): number {
    if (typeof process === 'number' && this.#isPlain[process] === 1 && type !== INFO) return process;
    const name = this.#rename(process, type);
    if (typeof process === 'number') this.#isPlain[process] = name === process && type !== INFO ? 1 : 0;
    return name;
  }

  #rename(process: Process, type: number): number {
    const current = this.#current.get(process);
    const starts = current === undefined || (type === INVOKE && this.#retired.has(process));
    const name = starts ? this.#take(process) : current;
    this.#current.set(process, name);
    if (type === INFO) this.#retired.add(process);
    else if (starts) this.#retired.delete(process);
    return name;
  }

  knows(process: Process): boolean {
    return this.#current.has(process);
  }

  #take(process: Process): number {
    const name = typeof process === 'string' || this.#taken.has(process) ? this.#greatest + 1 : process;
    this.#taken.add(name);
    this.#greatest = Math.max(this.#greatest, name);
    return name;
  }
}

interface Field {
  /** A noun with its article, for the message that a value is not one: `an index`. */
  readonly noun: string;
  readonly allowed: string;
  fits(value: unknown): boolean;
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;

/**
 * The fields of histories/schema/operation.schema.json, in the order of the checks. They are implemented here because
 * loading a schema library takes longer than checking most histories; a test compares the two.
 */
const fields: Readonly<Record<string, Field>> = {
  type: {
    noun: 'a type',
    allowed: 'invoke, ok, fail or info',
    fits: (value) => value === 'invoke' || value === 'ok' || value === 'fail' || value === 'info',
  },
  index: { noun: 'an index', allowed: 'an integer from 0', fits: isCount },
  time: { noun: 'a time', allowed: 'an integer from 0, in nanoseconds since the start', fits: isCount },
  process: {
    noun: 'a process',
    allowed: 'an integer (a client) or a string (not a client)',
    fits: (value) => typeof value === 'string' || Number.isInteger(value),
  },
  f: {
    noun: 'an f',
    allowed: 'a string that is not empty',
    fits: (value) => typeof value === 'string' && value !== '',
  },
  value: { noun: 'a value', allowed: 'any value; null for none', fits: (value) => value !== undefined },
};

const checks: readonly (readonly [name: string, field: Field])[] = Object.entries(fields);

/**
 * Validates a record against the schema of operations (histories/schema/operation.schema.json).
 *
 * @throws HistoryError for the first invalid field, with the found and the allowed value
 */
export function validateOperation(record: unknown): Operation {
  if (typeof record !== 'object' || record === null || Array.isArray(record))
    throw new HistoryError(`${show(record)} is not an operation; expected an object with the fields of one`);
  const given = record as Readonly<Record<string, unknown>>;
  for (let at = 0; at < checks.length; at++) {
    const [name, field] = checks[at]!;
    if (!field.fits(given[name])) throw explain(given, name, field);
  }
  return record as Operation;
}

function explain(record: Readonly<Record<string, unknown>>, name: string, { noun, allowed }: Field): HistoryError {
  const found = record[name];
  const problem = found === undefined ? 'is missing' : `${show(found)} is not ${noun}`;
  const size = isTooLarge(found) ? ', and no integer beyond 2^53' : '';
  const word =
    (name === 'type' || name === 'f') &&
    found !== '' &&
    (typeof found === 'string' || typeof found === 'number' || typeof found === 'boolean')
      ? `. If it is another word for one, say so by --rename ${found}=…`
      : '';
  const others = found === undefined ? Object.keys(record).filter((other) => !Object.hasOwn(fields, other)) : [];
  const advice =
    others.length === 0 ? '' : `. The record has ${others.join(', ')}: say which is which by --map (\`names\`)`;
  return new HistoryError(`${problem}; expected ${allowed}${size}${word}${advice}`, { field: name });
}

/** Whether a number exceeds the exact range, as nanoseconds since 1970 do. */
function isTooLarge(found: unknown): boolean {
  return typeof found === 'bigint' || (Number.isInteger(found) && !Number.isSafeInteger(found));
}
