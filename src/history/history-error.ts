/** The location of an error in a history. `line` is 1-based, and `operation` is 0-based. */
export interface HistoryPlace {
  readonly file?: string;
  readonly line?: number;
  readonly operation?: number;
  readonly field?: string;
}

/** One reading of a file, as the flags that state it. `check` tries them before it suggests them. */
export interface Fix {
  readonly flags: {
    readonly map?: Readonly<Record<string, string>>;
    readonly rename?: Readonly<Record<string, string>>;
    readonly ignoreField?: readonly string[];
  } & Partial<Readonly<Record<'encoding' | 'dateOrder' | 'emptyReply' | 'timeUnit' | 'rows', string>>> &
    Partial<Readonly<Record<'sort' | 'fileOrder' | 'skipMessages', true>>>;
  /** A clause that fits after "if", for flags that only the user can confirm. */
  readonly condition?: string;
}

/** A question about a file that its mapping leaves open. */
export interface MappingChoice {
  /** The likeliest comes first. */
  readonly readings: readonly Fix[];
  /** Set if the readings are opposites, so that none may be suggested alone, even if they give the same verdict. */
  readonly isTie?: boolean;
  /** The reading that applies without flags, unless that is to ignore the columns. */
  readonly asRead?: Fix;
}

/**
 * An unreadable or contradictory history. The message says what was found, what was expected and where.
 *
 * @example
 * ```ts
 * import { HistoryError, readHistory } from 'capcheck';
 *
 * try {
 *   await readHistory('history.jsonl');
 * } catch (error) {
 *   if (!(error instanceof HistoryError)) throw error;
 *   console.error(`line ${error.place.line}: ${error.problem}`);
 * }
 * ```
 */
export class HistoryError extends Error {
  readonly place: HistoryPlace;
  readonly problem: string;
  readonly fix: MappingChoice | undefined;

  constructor(problem: string, place: HistoryPlace = {}, fix?: MappingChoice) {
    super(`${describePlace(place)}${problem}`);
    this.name = 'HistoryError';
    this.problem = problem;
    this.place = place;
    this.fix = fix;
  }

  /** Returns a copy with more location details. Fields that are already set take precedence. */
  within(place: HistoryPlace): HistoryError {
    return new HistoryError(this.problem, { ...place, ...this.place }, this.fix);
  }
}

/** Adds the place to a `HistoryError`; returns any other error unchanged. */
export function locate(error: unknown, place: HistoryPlace): unknown {
  return error instanceof HistoryError ? error.within(place) : error;
}

const SHOWN_LENGTH = 60;
const MAX_DEPTH = 4;

/** Formats a value for an error message: on one line, shortened if it is long. */
export function show(value: unknown): string {
  const text = typeof value === 'string' ? JSON.stringify(value) : textOf(value, 0);
  return text.length > SHOWN_LENGTH ? `${text.slice(0, SHOWN_LENGTH)}…` : text;
}

/**
 * Formats a value in JavaScript notation, except that bigints have no `n` suffix, so that they look as they do in the
 * file.
 */
function textOf(value: unknown, depth: number): string {
  if (typeof value === 'string') return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"')}'`;
  if (typeof value === 'function') return '[Function]';
  if (typeof value !== 'object' || value === null || value instanceof Error) return String(value);
  const isList = Array.isArray(value);
  if (depth > MAX_DEPTH) return isList ? '[Array]' : '[Object]';
  // Format only the first `SHOWN_LENGTH` items. Each takes at least one character, so the rest would be cut off anyway.
  const items = isList
    ? value.slice(0, SHOWN_LENGTH).map((item) => textOf(item, depth + 1))
    : Object.entries(value)
        .slice(0, SHOWN_LENGTH)
        .map(([key, item]) => `${/^[a-z_]\w*$/i.test(key) ? key : textOf(key, 0)}: ${textOf(item, depth + 1)}`);
  const inner = items.length === 0 ? '' : ` ${items.join(', ')} `;
  if (isList) return `[${inner}]`;
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return type === 'Object' ? `{${inner}}` : `[${type}]`;
}

function describePlace({ file, line, operation, field }: HistoryPlace): string {
  const parts = [
    file,
    line === undefined ? undefined : `line ${line}`,
    operation === undefined || line !== undefined ? undefined : `operation ${operation}`,
    field === undefined ? undefined : `field "${field}"`,
  ].filter((part) => part !== undefined);
  return parts.length === 0 ? '' : `${parts.join(', ')}: `;
}
