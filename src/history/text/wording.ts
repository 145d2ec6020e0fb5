import { NANOS_PER_MICRO } from '../../support/units.ts';
import { effectF, isEffect } from '../effects.ts';
import type { Invocation } from '../history.ts';
import {
  BROKEN_INVARIANT,
  type BrokenInvariant,
  disagreementIn,
  ELECTED,
  isElection,
  LIVELOCK,
} from '../observations.ts';
import type { Operation } from '../operation.generated.ts';
import {
  hasKeyedValues,
  isLogCall,
  isSteps,
  operationNoun,
  operationResult,
  registerCall,
  stepsText,
} from './operation-sentence.ts';
import { clipped, counterWords, durationText, stampText, words } from './plain-text.ts';
import { isFields, type Notation, plainValue, valueText } from './values.ts';
import type { IsCited, ObservationDeclaration, OperationDeclaration, Vocabulary } from './vocabulary.ts';

const MAX_ERROR_LENGTH = 260;
const MAX_RESULT_LENGTH = 260;

/** The evidence and limits behind a guarantee's verdict. */
export interface GuaranteeTerms {
  readonly evidence?: string | undefined;
  readonly parameters?: Readonly<Record<string, number | boolean>> | undefined;
}

/** How the clients, operations and observations of one history are named, in every output. */
export class Wording {
  /** For the numbers in values. Whatever prints a value with it shows each timestamp in the same form. */
  readonly notation: Notation;
  readonly #operations: ReadonlyMap<string, OperationDeclaration>;
  readonly #observations: ReadonlyMap<string, ObservationDeclaration>;
  readonly #plannedClients: readonly string[];
  readonly #recordedClients = new Map<number | string, string>();
  readonly #hasPairs: boolean;

  /**
   * @param entries the history, or an excerpt with the nemesis's events and the entries that will be described
   * @param isSimulated whether timestamps count from the simulated epoch, and can be shown as times of the run
   */
  constructor(entries: readonly Operation[], vocabulary: Partial<Vocabulary> = {}, isSimulated = false) {
    const { operations = {}, observations = {}, units } = vocabulary;
    this.notation = isSimulated ? { units, timestampText: stampText } : { units };
    this.#operations = new Map(Object.entries(operations));
    this.#observations = new Map(Object.entries(observations));
    const topology = entries.find(({ process, f }) => process === 'nemesis' && f === 'topology')?.value;
    const clients: unknown = isFields(topology) ? topology['clients'] : undefined;
    this.#plannedClients = Array.isArray(clients) ? clients.filter(isFields).map(({ name }) => String(name)) : [];
    for (const { process, client } of entries)
      if (typeof client === 'string') this.#recordedClients.set(process, client);
    this.#hasPairs = hasKeyedValues(entries);
  }

  /**
   * The name of the client that runs a process. Prefers the topology's name, then the name recorded in the history, and
   * falls back to a name like `client 3`.
   */
  client(process: number | string): string {
    if (typeof process === 'string') return process;
    const planned = this.#plannedClients[process % this.#plannedClients.length];
    return planned ?? this.#recordedClients.get(process) ?? `client ${process}`;
  }

  /** The request as a noun phrase: `read of x`. */
  noun(invoke: Operation): string {
    const declared = this.#operations.get(invoke.f);
    return (
      attempt(() => declared?.describe?.(invoke.value)) ?? operationNoun({ invoke }, this.#hasPairs, this.notation)
    );
  }

  /** The request with the steps of a transaction: `transaction (read x → 1, write 2 to y)`. */
  request({ invoke, completion, outcome }: Invocation): string {
    const noun = this.noun(invoke);
    const results = outcome === 'ok' && isSteps(completion?.value) ? completion.value : undefined;
    if (!isSteps(invoke.value) || isLogCall(invoke)) return noun;
    return `${noun} (${stepsText(results ?? invoke.value, results !== undefined)})`;
  }

  /**
   * The request and its outcome as a clause: `read of x returned 1 after 3 ms`, `write of 2 to x failed: no quorum`.
   *
   * @param isTimed whether to include the latency
   */
  operation(invocation: Invocation, isTimed = false): string {
    const { invoke, completion, outcome } = invocation;
    const request = this.request(invocation);
    if (completion === undefined) return `${request} never completed`;
    const declared = this.#operations.get(invoke.f);
    const micros = Math.round((completion.time - invoke.time) / NANOS_PER_MICRO);
    const after = isTimed && micros > 0 ? ` after ${durationText(micros)}` : '';
    if (outcome !== 'ok') {
      const { error } = completion;
      const cause = error === undefined ? '' : `: ${clipped(plainValue(error), MAX_ERROR_LENGTH)}`;
      return `${request} ${outcome === 'fail' ? 'failed' : 'ended with an unknown outcome'}${after}${cause}`;
    }
    // A system that describes the request also decides which parts of the response to show.
    const result =
      declared?.describe === undefined && declared?.describeResult === undefined
        ? operationResult(invoke, completion, this.#hasPairs, this.notation)
        : attempt(() => declared.describeResult?.(completion.value));
    const remark = completion['isDegraded'] === true ? `${after}, as a degraded answer` : after;
    if (result !== undefined) return `${request} returned ${clipped(result, MAX_RESULT_LENGTH)}${remark}`;
    return declared?.access === 'local' ? request : `${request} succeeded${remark}`;
  }

  /** Describes an observation as a verb phrase that follows the server's name: `holds 3 for x`. */
  observation(entry: Operation, isCited: IsCited): string {
    const { f, value } = entry;
    const described = attempt(() => this.#observations.get(f)?.describe?.(value, isCited));
    if (described !== undefined) return described;
    if (f === LIVELOCK) return 'is caught in a livelock';
    const disagreement = disagreementIn(entry);
    if (disagreement !== undefined)
      return `commits ${valueText(disagreement.entry, this.notation)} at position ${disagreement.position} of ${disagreement.log}, where ${disagreement.earlier.server} committed ${valueText(disagreement.earlier.entry, this.notation)}`;
    if (f === BROKEN_INVARIANT) return `broke the invariant "${(value as BrokenInvariant).invariant}"`;
    if (f === ELECTED && isElection(value)) return `becomes the leader of ${value.group}`;
    const text = plainValue(citedPart(value, isCited) ?? value, this.notation);
    if (isEffect(f)) return `records the effect ${f.slice(effectF('').length)}${text === '' ? '' : `: ${text}`}`;
    return `reports ${words(f)}${text === '' ? '' : `: ${text}`}`;
  }

  /** The keys of the objects that an operation reads or writes, as text. */
  keys({ invoke, completion }: Invocation): readonly string[] {
    const { f, value } = invoke;
    const keys: unknown[] = [invoke['key'] ?? registerCall(invoke, this.#hasPairs)?.key];
    if (isFields(value)) keys.push(...(this.#operations.get(f)?.keyFields ?? []).map((field) => value[field]));
    if (isSteps(value))
      for (const [name, key] of isSteps(completion?.value) ? completion.value : value)
        keys.push(...(name === 'poll' && isFields(key) ? polledPartitions(key) : [key]));
    const texts = keys
      .filter((key) => key !== undefined)
      .map((key) => (typeof key === 'string' ? key : valueText(key)));
    return [...new Set(texts)];
  }
}

function polledPartitions(partitions: object): readonly string[] {
  return Object.entries(partitions).flatMap(([name, records]) =>
    Array.isArray(records) && records.length > 0 ? [name] : [],
  );
}

/** The fields of a nested object whose names are cited; undefined if there are none. */
function citedPart(value: unknown, isCited: IsCited): object | undefined {
  if (!isFields(value)) return undefined;
  const kept = Object.entries(value).flatMap(([name, field]) => {
    const part = isCited(name) ? field : citedPart(field, isCited);
    return part === undefined ? [] : [[name, part] as const];
  });
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/**
 * Calls a system's `describe` function, and returns undefined if it throws a TypeError. A file checked with `--claim`
 * can hold values of any shape, and an unexpected value should get the default wording instead of breaking the check.
 */
function attempt(describe: () => string | undefined): string | undefined {
  try {
    return describe();
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** The evidence and the parameters of a guarantee: `white-box; settle 3 s, lease margin 1.5`. */
export function termsText({ evidence, parameters = {} }: GuaranteeTerms): string {
  const limits = Object.entries(parameters).map(([name, value]) => parameterText(name, value));
  return [evidence, limits.join(', ')].filter(Boolean).join('; ');
}

/** Formats a parameter, taking its unit from the end of its name, as in `settleMicros`. */
function parameterText(name: string, value: number | boolean): string {
  const [, what = name, unit] = /^(.+)(Micros|Nanos|Percent)$/.exec(name) ?? [];
  if (unit === undefined) return `${counterWords(name)} ${value}`;
  const amount = unit === 'Percent' ? `${value} %` : durationText(Number(value) / (unit === 'Nanos' ? 1000 : 1));
  return `${counterWords(what)} ${amount}`;
}
