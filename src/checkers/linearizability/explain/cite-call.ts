import { isPlainObject, sameValue } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../../history/text/sentence.ts';
import { type Fields, isFields, valueText } from '../../../history/text/values.ts';
import { processAt, recordedIndexAt } from '../events.ts';
import type { Call, Spec } from '../spec.ts';

const SHOWN_ENDS = 28;
const MAX_LENGTH = 120;
/** Short enough that the call's description won't be truncated a second time. */
const MAX_LIST_LENGTH = 64;
const MAX_STATES = 5;

/** Formats a value on one line. Long strings and lists keep both ends, because growing values differ at the end. */
function showEnds(value: unknown): string {
  if (isFields(value)) return clipped(valueText(value), MAX_LENGTH);
  if (Array.isArray(value)) {
    const list = `[${value.map(showEnds).join(',')}]`;
    const half = MAX_LIST_LENGTH / 2;
    return list.length <= MAX_LIST_LENGTH
      ? list
      : `${list.slice(0, half).replace(/[^,]*$/, '')}…${list.slice(-half).replace(/^[^,]*/, '')}`;
  }
  if (typeof value !== 'string' || value.length <= 2 * SHOWN_ENDS) return stringifyJson(value ?? null);
  return JSON.stringify(`${value.slice(0, SHOWN_ENDS)}…${value.slice(-SHOWN_ENDS)}`);
}

function asData(state: unknown): unknown {
  if (typeof state === 'symbol') return state.toString();
  // oxlint-disable-next-line no-restricted-globals -- This reads no clock.
  if (state instanceof Date) return state.toJSON();
  if (state instanceof Map || state instanceof Set || Array.isArray(state)) return [...state].map(asData);
  return isPlainObject(state)
    ? Object.fromEntries(Object.entries(state).map(([name, field]) => [name, asData(field)]))
    : state;
}

/** A state as JSON data. A class instance may hide its content, so its key is used instead. */
export function stateAsData(spec: Spec, state: unknown): unknown {
  const data = asData(state);
  return spec.key !== undefined && isFields(data) && !isPlainObject(data) ? asData(spec.key(state)) : data;
}

/** Formats a whole state. */
export function describeState(spec: Spec, state: unknown): string {
  return spec.describeState?.(state) ?? stringifyJson(stateAsData(spec, state) ?? null);
}

/** Formats a call with its result: `read → 3`, `write 5`, `dequeue of unknown outcome`. */
export function describeCall(spec: Spec, call: Call): string {
  const { returnsNothing, readOnly } = spec;
  const { f, argument, result, known } = call;
  const own = spec.describeCall?.(call);
  const request = own ?? (argument === null || argument === undefined ? f : `${f} ${showEnds(argument)}`);
  if (!known) return `${request} of unknown outcome`;
  if (own !== undefined || returnsNothing?.includes(f) === true) return request;
  // Knossos histories copy a read's result into its argument, so avoid printing the value twice.
  if (readOnly?.includes(f) === true && sameValue(argument, result)) return `${f} → ${showEnds(result)}`;
  if (sameValue(argument, result) && argument !== null) return request;
  return `${request} → ${showEnds(isFields(argument) && isFields(result) ? resultFieldsOf(argument, result) : result)}`;
}

/** The result's fields that don't just echo the request. */
function resultFieldsOf(request: Fields, result: Fields): Fields {
  return Object.fromEntries(Object.entries(result).filter(([name, value]) => !sameValue(value, request[name])));
}

/** Cites the operation that was invoked at a position of the columns. */
export function citeAt(columns: Columns, position: number, description: string): Sentence {
  const process = columns.clients[processAt(columns, position)]!;
  return cite.operation({ index: recordedIndexAt(columns, position), process }, description);
}

/** Cites a state or a result in JSON notation, in which `null`, `[]` and `"4"` can't be mistaken for other values. */
export function citeState(state: unknown): Sentence {
  return typeof state === 'number' || typeof state === 'bigint'
    ? cite.value(state)
    : sentence`${showEnds(asData(state))}`;
}

/** Cites alternative states: `3, 4 or 5`. */
export function citeStates(spec: Spec, states: readonly unknown[]): Sentence {
  const shown = states
    .slice(0, MAX_STATES)
    .map((state) =>
      spec.describeState === undefined
        ? citeState(stateAsData(spec, state))
        : sentence`${clipped(spec.describeState(state), MAX_LENGTH)}`,
    );
  const last = states.length > MAX_STATES ? sentence`one of ${states.length - MAX_STATES} more` : shown.pop();
  if (last === undefined) return sentence`none`;
  return shown.length === 0 ? last : sentence`${cite.join(shown, ', ')} or ${last}`;
}

/** Prefixes a sentence with the key of its object, if there is one. */
export function onKey(key: unknown, text: Sentence): Sentence {
  return key === undefined ? text : sentence`key ${cite.key(key)}: ${text}`;
}
