import type { Invocation } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { isFields } from '../../history/text/values.ts';
import { isInvocation } from '../core/evidence.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { resultOf } from '../core/operations/values.ts';
import { access } from './accessor.ts';
import type { Attempt, Sighting } from './effects.ts';
import type { EffectSource, ExactlyOnceOptions, SightingSource } from './options.ts';

/**
 * Extracts the attempts that a client operation made.
 * @throws HistoryError if an accessor finds nothing in the value
 */
export function attemptsOf(operation: Invocation, source: ExactlyOnceOptions['requests']): readonly Attempt[] {
  const { invoke } = operation;
  const optional = (option: 'scope' | 'sender' | 'content', value: unknown): unknown =>
    source[option] && access(source[option], value, invoke, `requests.${option}`);
  const items = source.items === undefined ? [invoke.value] : itemsOf(source, invoke, 'requests');
  return items.map((item) => ({
    operation,
    id: access(source.id, item, invoke, 'requests.id'),
    content: optional('content', item),
    scope: optional('scope', invoke.value),
    sender: optional('sender', invoke.value),
  }));
}

/**
 * Extracts the effects that a read or delivery reported.
 * @param complete selects the sightings that count as complete. The caller must handle `last`, which depends on later
 *   sightings.
 * @throws HistoryError if an accessor finds nothing in the value
 */
export function sightingOf(
  by: Invocation | Operation,
  source: SightingSource,
  option: 'reads' | 'deliveries',
  complete: string | ((entry: Operation) => boolean) | undefined,
): Sighting {
  const [start, entry] = isInvocation(by) ? [by.invoke, resultOf(by)] : [by, by];
  const isSingle = option === 'deliveries' && source.items === undefined;
  const items = isSingle ? [entry.value ?? null].filter((item) => item !== null) : itemsOf(source, entry, option);
  const select = (name: 'id' | 'content'): readonly unknown[] =>
    items.map((item) => access(source[name], item, entry, `${option}.${name}`));
  const { scope } = source;
  const isMarked = isInvocation(by) ? isMarkedFinal(by) : by['final?'] === true;
  return {
    by,
    ids: select('id'),
    ...(source.content !== undefined && { contents: select('content') }),
    ...(typeof scope === 'string' && { scopes: items.map((item) => (isFields(item) ? item[scope] : undefined)) }),
    scope: scope && access(scope, start.value, start, `${option}.scope`),
    isComplete:
      typeof complete === 'function' ? complete(entry) : complete === 'every' || (complete === 'final' && isMarked),
  };
}

function itemsOf(source: EffectSource, entry: Operation, option: string): readonly unknown[] {
  const items = access(source.items, entry.value, entry, `${option}.items`) ?? [];
  if (Array.isArray(items)) return items;
  throw new HistoryError(`${show(items)} in "${entry.f}" is not an array; select the array with ${option}.items`, {
    operation: entry.index,
    field: 'value',
  });
}
