import type { History } from '../../history/history.ts';
import type { Audit, Origin } from './audit.ts';
import { type InvariantContext, operationsNamed } from './invariant-context.ts';

export const outputNoun = (name: string): string => `output of ${name}`;

/** The same context, with values that report their reads to an audit. */
export function audited(context: InvariantContext, history: History, audit: Audit): InvariantContext {
  const inputs = (name: string): Origin => ({
    noun: `input of ${name}`,
    values: () => operationsNamed(history, name).map(({ invoke }) => invoke.value),
  });
  const outputs = (name: string): Origin => ({
    noun: outputNoun(name),
    values: () =>
      operationsNamed(history, name).flatMap(({ outcome, completion }) =>
        outcome === 'ok' ? [completion!.value] : [],
      ),
  });
  const whole = <T>(value: T, noun: string, parts: Origin['parts'] = {}): T =>
    audit.watch(value, { noun, values: () => [value], parts });
  const operations = <T>(list: T, name: string): T =>
    whole(list, 'operation', { input: inputs(name), output: outputs(name) });
  return {
    ok: (name) => operations(context.ok(name), name),
    possible: (name) => operations(context.possible(name), name),
    failed: (name) => operations(context.failed(name), name),
    final: (name) => audit.watch(context.final(name), outputs(name)),
    effects: (name) =>
      whole(context.effects(name), 'effect', {
        value: {
          noun: `value of the effect ${name}`,
          values: () => context.effects(name).map(({ value }): unknown => value),
        },
      }),
    get rows() {
      return whole(context.rows, 'row');
    },
    get setup() {
      return whole(context.setup, 'result of setup');
    },
  };
}
