import { withoutEarlierRounds } from '../../../checkers/recovery/final-loops.ts';
import { declarationsOf } from '../../../history/declarations.ts';
import { effectF } from '../../../history/effects.ts';
import type { History, Invocation } from '../../../history/history.ts';
import type { Operation } from '../../../history/operation.generated.ts';
import { isFields } from '../../../history/text/values.ts';
import type { Untyped } from '../../../support/json-data.ts';
import { MICROS_PER_MILLI, NANOS_PER_MICRO } from '../../../support/units.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import type { UntypedCalls } from '../../../workloads/workload.ts';
import { functionNameOf, type InputIn, type NameIn, type OutputIn } from '../tests/call-types.ts';

/** Lets an `Untyped` list's methods take unannotated callbacks. Other types are unchanged. */
type Readable<Output> = 0 extends 1 & Output ? Untyped[] & Record<string, Untyped> : Output;

/** A client operation as an invariant sees it. */
export interface PerformedOperation<Input = Untyped, Output = Untyped> {
  readonly input: Input;
  /** Undefined unless the outcome is `ok`. For a write that returned nothing, this is its input. */
  readonly output: Output;
  /** `fail` means no effect. An `unknown` operation may have taken effect, even after the client gave up. */
  readonly outcome: 'ok' | 'fail' | 'unknown';
  /** The reason for a refusal, or the error that left the outcome unknown. */
  readonly error: string | undefined;
  /** Start and end times on the run's clock. `endMillis` is `Infinity` for an `unknown` operation. */
  readonly startMillis: number;
  readonly endMillis: number;
}

/** An effect recorded with `recordEffect`. */
export interface RecordedEffect {
  readonly value: Untyped;
  readonly host: string;
  readonly atMillis: number;
}

/** The context passed to an invariant's check. All lists are copies, in chronological order. */
export interface InvariantContext<Calls = UntypedCalls, Setup = unknown> {
  /** The operations that succeeded: those that *must* have taken effect. */
  readonly ok: <Name extends NameIn<Calls>>(
    name: Name,
  ) => PerformedOperation<InputIn<Calls, Name>, OutputIn<Calls, Name>>[];
  /** The operations that succeeded or have an unknown outcome: those that *may* have taken effect. */
  readonly possible: <Name extends NameIn<Calls>>(
    name: Name,
  ) => PerformedOperation<InputIn<Calls, Name>, OutputIn<Calls, Name> | undefined>[];
  /** The operations that definitely had no effect. */
  readonly failed: <Name extends NameIn<Calls>>(name: Name) => PerformedOperation<InputIn<Calls, Name>, undefined>[];
  /** A final operation's output. The check runs once per success. If none succeeded, the verdict is `unknown`. */
  readonly final: <Name extends NameIn<Calls>>(name: Name) => Readable<OutputIn<Calls, Name>>;
  /** All recorded effects with this name. If there are none, an invariant that passes counts as vacuous. */
  readonly effects: (name: string) => RecordedEffect[];
  /** The rows returned by the `sql` option, as objects keyed by column name. */
  readonly rows: Record<string, Untyped>[];
  /** The result of the test's `setup`. */
  readonly setup: Setup;
}

/** A part of the history that a check has asked for. */
export interface HistoryQuery {
  readonly kind: 'ok' | 'possible' | 'failed' | 'final' | 'effects' | 'rows';
  readonly name: string;
  readonly entries: readonly (Invocation | Operation)[];
  /** The entries as the check sees them or, for a final result and for rows, the items of their list. */
  readonly items: readonly unknown[];
}

/** The inputs that vary between calls of a check. */
export interface View {
  /** Selects one of the final operations of each kind. */
  readonly round: number;
  /** Selects the operations that `ok` lists. */
  readonly isOk: (operation: Invocation) => boolean;
  /** The observation with the rows of the invariant's query. */
  readonly rows: Operation | undefined;
  /** Limits the check to the items at these positions. Keyed like `Reading.sources`. */
  readonly only?: ReadonlyMap<string, ReadonlySet<number>>;
}

const millisOf = ({ time }: Operation): number => time / (NANOS_PER_MICRO * MICROS_PER_MILLI);

/**
 * The context for one call of an invariant's check. It records what the check reads, so that the result can be
 * explained.
 */
export class Reading {
  readonly sources: Map<string, HistoryQuery> = new Map();
  /** The highest number of successes among the final operations that the check asked for. */
  rounds = 1;
  /** Describes a missing final result or setup. Stored here because the check may catch the error. */
  missing: string | undefined;
  readonly #history: History;
  readonly #view: View;
  /** Cached, so that `ok` and `possible` return the same object for the same operation. */
  readonly #items = new Map<Invocation | Operation, object>();
  readonly #values = new Map<string, unknown>();

  constructor(history: History, view: View) {
    this.#history = history;
    this.#view = view;
  }

  context(): InvariantContext {
    const list = (kind: HistoryQuery['kind'], isListed: (operation: Invocation) => boolean) => (name: string) =>
      this.#list(kind, name, () => operationsNamed(this.#history, name).filter(isListed), performed);
    const context = {
      ok: list('ok', this.#view.isOk),
      possible: list('possible', ({ outcome }) => outcome !== 'fail'),
      failed: list('failed', ({ outcome }) => outcome === 'fail'),
      final: (name: string) => this.#once('final', name, () => this.#final(name)),
      effects: (name: string) =>
        this.#list(
          'effects',
          name,
          () => this.#history.observations(effectF(name)),
          (entry) => ({ value: structuredClone(entry.value), host: String(entry.process), atMillis: millisOf(entry) }),
        ),
    };
    return Object.defineProperties(context, {
      rows: { get: () => this.#once('rows', '', () => this.#rows()) },
      setup: { get: () => this.#setup() },
    }) as InvariantContext;
  }

  #once(kind: HistoryQuery['kind'], name: string, read: () => readonly [HistoryQuery['entries'], unknown]): unknown {
    const key = `${kind} ${name}`;
    if (!this.#values.has(key)) {
      const [entries, value] = read();
      const list = listIn(value);
      const items = [...list];
      const only = this.#view.only?.get(key);
      if (only !== undefined) {
        list.length = 0;
        for (const [position, item] of items.entries()) if (only.has(position)) list.push(item);
      }
      this.sources.set(key, { kind, name, entries, items });
      this.#values.set(key, value);
    }
    return this.#values.get(key);
  }

  #list<Entry extends Invocation | Operation>(
    kind: HistoryQuery['kind'],
    name: string,
    select: () => readonly Entry[],
    present: (entry: Entry) => object,
  ): unknown {
    const items = this.#once(kind, name, () => {
      const entries = select();
      for (const entry of entries) if (!this.#items.has(entry)) this.#items.set(entry, present(entry));
      return [entries, entries.map((entry) => this.#items.get(entry))];
    }) as readonly unknown[];
    // Return a copy, so that the check can safely sort it.
    return [...items];
  }

  #final(name: string): readonly [HistoryQuery['entries'], unknown] {
    const finals = operationsNamed(this.#history, name).filter(
      ({ invoke, outcome }) => invoke['final?'] === true && outcome === 'ok',
    );
    const reads = withoutEarlierRounds(this.#history, finals);
    if (reads.length === 0) throw new Error((this.missing = `no final ${name} succeeded`));
    this.rounds = Math.max(this.rounds, reads.length);
    const read = reads[this.#view.round % reads.length]!;
    return [[read], structuredClone(read.completion!.value)];
  }

  #setup(): unknown {
    const entry = this.#history.nemesis().find(({ f }) => f === 'setup');
    if (entry === undefined) throw new Error((this.missing = 'the run has no "setup" result'));
    return structuredClone(entry.value);
  }

  #rows(): readonly [HistoryQuery['entries'], unknown] {
    const { rows } = this.#view;
    if (rows === undefined)
      throw new TypeError(`"rows" needs a query, as in invariant(name, check, { sql: 'SELECT …' })`);
    return [[rows], structuredClone((rows.value as { readonly rows: unknown }).rows)];
  }
}

/** The value itself, or the longest list among its fields, as in `{ items, total }`. */
function listIn(value: unknown): unknown[] {
  const lists = (isFields(value) ? Object.values(value) : [value]).filter((one) => Array.isArray(one));
  return lists.sort((a, b) => b.length - a.length)[0] ?? [];
}

/**
 * The client operations with the given camel-case name.
 *
 * @throws UnknownNameError if the history declares its operations, but not this one
 */
export function operationsNamed(history: History, name: string): readonly Invocation[] {
  const known = Object.keys(declarationsOf(history) ?? {}).map(functionNameOf);
  if (known.length > 0 && !known.includes(name)) throw new UnknownNameError('operation', name, known);
  return history.invocations.filter(({ invoke }) => functionNameOf(invoke.f) === name);
}

function performed({ invoke, completion, outcome }: Invocation): PerformedOperation {
  return {
    input: structuredClone(invoke.value),
    output: outcome === 'ok' ? structuredClone(completion!.value) : undefined,
    outcome: outcome === 'info' ? 'unknown' : outcome,
    error: typeof completion?.error === 'string' ? completion.error : undefined,
    startMillis: millisOf(invoke),
    endMillis: outcome === 'info' ? Infinity : millisOf(completion!),
  };
}

/** Options of `invariant`. */
export interface InvariantOptions<Role extends string = string> {
  /** A query to run after recovery. Its result is recorded in the history and passed to the check as `rows`. */
  readonly sql?: string;
  /** The role of the `postgres()` node to query. Required only if the test has more than one. */
  readonly node?: Role;
  /**
   * Fields, effects, tables and operations that may be missing or empty in every run, such as `deletedAt`. If a check
   * reads anything else that is always missing or empty, it is vacuous: the name may be misspelled, or nothing was
   * tested.
   */
  readonly optional?: readonly string[];
}
