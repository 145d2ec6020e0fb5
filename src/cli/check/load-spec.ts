import type { Spec } from '../../checkers/linearizability/spec.ts';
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
    try {
      return spec.step(state, call);
    } catch (error) {
      // `checkGuarantees` would blame the history for a TypeError.
      throw error instanceof TypeError ? new UsageError(error.message + placeInUserCode(error)) : error;
    }
  };
  return { ...spec, step };
}
