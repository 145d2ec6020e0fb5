import { checkWithPorcupine } from '../checkers/linearizability/second-opinion.ts';
import type { Spec } from '../checkers/linearizability/spec.ts';
import type { ReadOptions } from '../history/input.ts';
import { parseCount, parseJson, parseName, UsageError } from './arguments.ts';
import type { Check, CheckOptions } from './check-types.ts';
import type { RejectionOptions } from '../checkers/linearizability/rejections.ts';

const MAX_STEPS = 1_000_000_000_000;

/** `capcheck check --spec NAME --engine porcupine`. */
export function selectPorcupine(
  spec: Spec,
  options: CheckOptions,
  read: ReadOptions,
  errors: RejectionOptions,
): Omit<Check, 'claim'> {
  parseName('engine', options.engine!, ['porcupine']);
  const { visualize, steps, initial, only } = options;
  if (options.memory !== undefined || options.workers !== undefined)
    throw new UsageError(
      '--engine porcupine is single-threaded and limited only by --steps; remove --memory and --workers.',
    );
  const settings = {
    spec,
    ...errors,
    independent: options.independent === true,
    ...(steps === undefined ? {} : { stepBudget: parseCount('--steps', steps, MAX_STEPS) }),
    ...(only === undefined ? {} : { fs: only }),
    ...(initial === undefined ? {} : { initial: parseJson('--initial', initial) }),
  };
  return {
    read,
    spec,
    evaluate(history, keep) {
      const { verdict, page } = checkWithPorcupine(history, settings);
      if (visualize !== undefined) keep?.(visualize, page());
      return [{ name: `linearizable ${spec.name}, by porcupine`, verdict }];
    },
  };
}
