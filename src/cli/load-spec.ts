import type { Spec } from '../checkers/linearizability/spec.ts';
import { show } from '../history/history-error.ts';
import { UsageError } from './arguments.ts';

/** Loads the spec that is the default export of a file. */
export async function loadSpec(path: string): Promise<Spec> {
  const { importFile, requireFields } = await import('../search/user-code.ts');
  const { default: exported } = await importFile(path);
  if (exported === undefined)
    throw new UsageError(
      `${path}: no spec found; expected a default export, as in: export default { name, operations, initial, step };`,
    );
  requireFields(path, 'spec', exported, { name: 'string', operations: 'array', step: 'function' });
  const spec = exported as Spec;
  const step: Spec['step'] = (state, call) => {
    const states = spec.step(state, call);
    // Porcupine's models return a boolean; reject it, or it would be mistaken for a verdict.
    if (Array.isArray(states)) return states;
    throw new UsageError(
      `${path}: step returned ${show(states)} for ${call.f}; expected a list of next states, empty if the call is impossible.`,
    );
  };
  return { ...spec, step };
}
