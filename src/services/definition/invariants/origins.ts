import type { History } from '../../../history/history.ts';
import type { Audit, Origin } from './audit.ts';
import { type InvariantContext, operationsNamed, type Source } from './invariant-context.ts';

/** The noun that messages use for a context function's result. */
export function nounOf(kind: Source['kind'], name: string): string {
  return kind === 'final' ? `output of ${name}` : `item of ${kind}('${name}')`;
}

/** Wraps a context so that its values report reads to an audit. */
export function audited(context: InvariantContext, history: History, audit: Audit): InvariantContext {
  const inputs = (name: string): Origin => ({
    noun: `input of ${name}`,
    values: () => operationsNamed(history, name).map(({ invoke }) => invoke.value),
  });
  const outputs = (name: string): Origin => ({
    noun: nounOf('final', name),
    values: () =>
      operationsNamed(history, name).flatMap(({ outcome, completion }) =>
        outcome === 'ok' ? [completion!.value] : [],
      ),
  });
  const whole = <T>(value: T, noun: string, parts: Origin['parts'] = {}): T =>
    audit.watch(value, { noun, values: () => [value], parts });
  const operations = <T>(list: T, kind: Source['kind'], name: string): T =>
    whole(list, nounOf(kind, name), { input: inputs(name), output: outputs(name) });
  return {
    ok: (name) => operations(context.ok(name), 'ok', name),
    possible: (name) => operations(context.possible(name), 'possible', name),
    failed: (name) => operations(context.failed(name), 'failed', name),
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
