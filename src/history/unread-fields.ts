// A field that nothing reads is guessed to mean nothing. That is doubtful if it could give what the records lack.
import { quoted } from '../support/shell-words.ts';
import { assume, type ReaderAssumption } from './assumption.ts';
import { errorName } from './error-names.ts';
import { type Fix, show } from './history-error.ts';
import { isExtraField } from './intake.ts';
import { outcomeFieldNamed, outcomeIn } from './outcome-words.ts';
import { FIELDS } from './rename-fields.ts';
import { PAYMENT_FIELDS } from './payment-names.ts';
import type { Fields } from './text/values.ts';
import { usualField } from './usual-names.ts';

const READ: ReadonlySet<string> = new Set([
  ...FIELDS.filter((name) => !PAYMENT_FIELDS.includes(name)),
  ...['client', 'sent', 'redirect', 'uninterrupted', 'declarations', 'Input'],
]);

/** These names say where, when or by whom a call was made. */
const CIRCUMSTANCE =
  /^(?:id|seq|row|n|no|level|logger|name|v)$|(?:id|host|hostname|node|server|replica|region|zone|latency|duration|elapsed|ms|attempt)$/;

/** Operations that show nothing without their values. */
const READS = /^(?:read|get|dequeue|pop|take|poll|fetch|drain|generate)$/;
const UPDATES = /^(?:write|put|cas|add|append|insert|enqueue|push|send|publish|broadcast|transfer|txn)$/;

/** Calls end in only a few ways. */
const MAX_OUTCOMES = 8;

interface Unread {
  readonly name: string;
  /** The first few different contents, each with the operation that had it first. */
  readonly contents: Map<unknown, unknown>;
  /** Whether different operations had the same content, as a write and a read of it do. */
  isShared: boolean;
  /** The operations whose records have it, unless they failed. */
  readonly fs: Set<unknown>;
  count: number;
  last: unknown;
  isAscending: boolean;
}

/** A guess of a reader, with the flags that most likely decide it. */
export type FixableGuess = ReaderAssumption & { readonly fix?: Fix };

/** Collects the fields that are left over after renaming. */
export class UnreadFields {
  readonly #fields = new Map<string, Unread>();
  /** The fields that gave an outcome without being mapped. */
  readonly #outcomes: ReadonlySet<string>;
  /** The operations that have a value or a result in some record. */
  readonly #withValues = new Set<unknown>();
  readonly #has = { call: false, outcome: false, key: false, time: false };
  /** The name of a write that had no value. */
  #write: string | undefined;
  #count = 0;

  constructor(outcomes: ReadonlySet<string>) {
    this.#outcomes = outcomes;
  }

  add(record: Fields): void {
    const { f, type, value, result } = record;
    const has = this.#has;
    this.#count++;
    if (value !== undefined || (result ?? null) !== null) this.#withValues.add(f);
    else if (f === 'write' || f === 'put') this.#write = f;
    has.call ||= 'call' in record;
    has.outcome ||= type !== undefined || 'error' in record;
    has.key ||= 'key' in record || (typeof value === 'object' && value !== null);
    has.time ||= has.call || 'time' in record || 'index' in record;
    for (const name in record) {
      // Comparing with the commonest names is quicker than a lookup.
      const isRead = !isExtraField(name) || READ.has(name);
      const content = isRead ? null : (record[name] ?? null);
      if (content === null) continue;
      let field = this.#fields.get(name);
      field ??= {
        name,
        contents: new Map(),
        isShared: false,
        fs: new Set(),
        count: 0,
        last: content,
        isAscending: true,
      };
      if (field.count++ === 0) this.#fields.set(name, field);
      if (field.contents.has(content)) field.isShared ||= field.contents.get(content) !== f;
      else if (field.contents.size <= MAX_OUTCOMES) field.contents.set(content, f);
      if (type !== 'fail' && type !== 'info') field.fs.add(f);
      field.isAscending &&= typeof content === 'object' || !(content < (field.last as string));
      field.last = content;
    }
  }

  /** @param isOrderDeclared whether the user has said that the file is in order */
  assumptions(isOrderDeclared: boolean): readonly FixableGuess[] {
    const fields = [...this.#fields.values()];
    const write = this.#write;
    const named = (ours: string): readonly Unread[] => fields.filter(({ name }) => usualField(name) === ours);
    const others = fields.filter(({ name }) => usualField(name) === undefined && !CIRCUMSTANCE.test(errorName(name)));
    const lacking = ({ fs }: Unread): readonly string[] =>
      [...fs].map(String).filter((f) => (READS.test(f) || UPDATES.test(f)) && !this.#withValues.has(f));

    // Values vary more than clients do, and usually come after them.
    const likeValues = others
      .toReversed()
      .sort((a, b) => Number(b.isShared) - Number(a.isShared) || b.contents.size - a.contents.size);
    const values = [...named('value'), ...named('result'), ...likeValues].find((field) => lacking(field).length > 0);
    const isResult = values !== undefined && this.#has.call && lacking(values).every((f) => READS.test(f));
    const key = this.#has.key ? undefined : named('key').find(({ contents }) => contents.size > 1);
    const time = this.#has.time || isOrderDeclared ? undefined : named('time').find((field) => !field.isAscending);
    const outcomes = [...named('type'), ...named('error'), ...named('result'), ...others].filter(
      (field) => field !== values && this.#mayBeOutcome(field),
    );
    return [
      ...[...this.#outcomes].map((name) => assume.declared(`the field ${show(name)} gives the outcomes`)),
      ...(values ? [guessAbout(values, 'values', isResult ? 'result' : 'value')] : []),
      ...(values === undefined && write !== undefined && !this.#withValues.has(write) ? [guessNulls(write)] : []),
      ...(key ? [guessAbout(key, 'keys', 'key')] : []),
      ...(time ? [guessAbout(time, 'times', 'time')] : []),
      ...outcomes.map((field) => this.#guessOutcomes(field)),
    ];
  }

  #mayBeOutcome({ name, contents, count }: Unread): boolean {
    if (!this.#has.call) return false;
    // What is left of a field such as `status` are the words that mean nothing to us.
    if (this.#outcomes.has(name)) return true;
    if (this.#has.outcome) return false;
    const all = [...contents.keys()];
    const known = all.map((content) => outcomeIn('success', content));
    if (known.every((outcome) => outcome === 'ok')) return count < this.#count;
    if (outcomeFieldNamed(name) !== undefined || usualField(name) === 'error') return true;
    if (all.some((content, i) => typeof content !== 'number' && known[i] !== undefined)) return true;
    if (all.some((content) => typeof content === 'number') && !known.some(Boolean)) return false;
    return count < this.#count || (contents.size > 1 && contents.size <= MAX_OUTCOMES && contents.size < count);
  }

  #guessOutcomes(field: Unread): FixableGuess {
    const { name, contents, count } = field;
    const unknown = [...contents.keys()].filter((content) => outcomeIn('status', content) === undefined);
    const isRead = this.#outcomes.has(name);
    if (!isRead && (usualField(name) === 'error' || (count < this.#count && unknown.length < contents.size)))
      return guessAbout(field, 'errors', 'error');
    if (unknown.length === 0) return guessAbout(field, 'outcomes', 'type');
    const words = unknown
      .slice(0, MAX_OUTCOMES)
      .map((content) => (typeof content === 'string' ? content : show(content)));
    const rename = `--rename ${quoted(words.map((word) => `${word}=OUTCOME`).join())}, where each is ok, fail or info`;
    const use =
      count < this.#count && !isRead ? `--map ${quoted(`${name}=error`)}` : `--map ${quoted(`${name}=type`)} ${rename}`;
    const text = `the field ${show(name)} does not give the outcomes`;
    const guess = assume.guessed(text, `If it does, add ${use}. If not, add --ignore-field ${quoted(name)}`, undefined);
    // An unknown outcome is never wrong, but a call that succeeded proves more.
    const fix: Fix = isRead
      ? {
          flags: { rename: words.map((word) => `${word}=info`) },
          condition: `${words.join(', ')} leaves the outcome open`,
        }
      : { flags: { ignoreField: [name] }, condition: text };
    return { ...guess, fix };
  }
}

function guessAbout({ name }: Unread, what: string, ours: string): FixableGuess {
  const pair = `${name}=${ours}`;
  const advice = `If it does, add --map ${quoted(pair)}. If not, add --ignore-field ${quoted(name)}`;
  const guess = assume.guessed(`the field ${show(name)} does not give the ${what}`, advice, undefined);
  const isUsual = usualField(name) !== undefined;
  return { ...guess, fix: { flags: { map: [pair] }, ...(!isUsual && { condition: `${name} gives the ${what}` }) } };
}

function guessNulls(f: string): FixableGuess {
  return assume.guessed(`every ${f} wrote null`, `No ${f} has a value; record it in the field value`, undefined);
}
