import type { Spec } from '../../checkers/linearizability/spec.ts';
import { show } from '../../history/history-error.ts';
import { requireFields } from '../../support/module-error.ts';
import { UsageError } from '../../support/usage-error.ts';

/** Loads the spec that is the default export of a file. */
export async function loadSpec(path: string): Promise<Spec> {
  const { importFile } = await import('../../support/user-code.ts');
  const { placeInUserCode } = await import('../../support/stack-frames.ts');
  const { default: exported } = await importFile(path);
  if (exported === undefined)
    throw new UsageError(
      `${path}: no spec found; expected a default export, as in: export default { name, operations, initial, step };`,
    );
  requireFields(path, 'spec', exported, { name: 'string', operations: 'array', step: 'function' });
  const spec = exported as Spec;
  const step: Spec['step'] = (state, call) => {
    let states;
    try {
      states = spec.step(state, call);
    } catch (error) {
      // `checkGuarantees` would blame the history for a TypeError.
      throw error instanceof TypeError ? new UsageError(error.message + placeInUserCode(error)) : error;
    }
    // Porcupine's models return a boolean; reject it, or it would be mistaken for a verdict.
    if (Array.isArray(states)) return states;
    throw new UsageError(
      `${path}: step returned ${show(states)} for ${call.f}; expected a list of next states, empty if the call is impossible.`,
    );
  };
  return { ...spec, step };
}
