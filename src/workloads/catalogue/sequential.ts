import type { CallShape } from '../../checkers/core/operations/signatures.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { SEQUENTIAL, type SubkeyRead } from '../../checkers/sequential/check-sequential.ts';
import { sameValue } from '../../history/canonical.ts';
import { isPair } from '../../history/text/values.ts';
import type { NoOptions } from '../../support/options.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

const READ: CallShape = {
  result: {
    expected: '[key, subkeys], from the last subkey to the first, as in [3, [null, "3_1", "3_0"]]',
    fits: isSubkeyRead,
  },
  repeats: (key, result) => key === null || sameValue(key, (result as SubkeyRead)[0]),
};

function isSubkeyRead(result: unknown): boolean {
  if (!isPair(result) || !Array.isArray(result[1])) return false;
  const [key, found] = result as SubkeyRead;
  return found.toReversed().every((subkey, i) => subkey === null || subkey === `${String(key)}_${i}`);
}

/** Reads pick one of this many latest keys, whose writes may still be running. */
const RECENT_KEYS = 4;

/**
 * Jepsen's test of sequential consistency. `write` takes a key, and inserts `KEY_0`, `KEY_1` and so on, each in its
 * own transaction. `read` takes a key, looks for its subkeys in reverse, and returns `[key, results]`, with `null` for
 * each that is missing.
 *
 * @example
 * ```ts
 * import { assertHolds, readHistory, workloads } from 'capcheck';
 *
 * const history = await readHistory('store/latest/history.edn');
 * for (const { check } of workloads.sequential().guarantees) assertHolds(check(history));
 * ```
 */
export function sequential(options: NoOptions = {}): Workload<{
  write(key: number): unknown;
  read(key: number): readonly [key: number, found: readonly (string | null)[]];
}> {
  checkWorkloadOptions('sequential()', options, []);
  return {
    name: 'sequential',
    operations: { write: { access: 'write' }, read: { access: 'read' } },
    guarantees: [
      validated(
        { ...SEQUENTIAL, property: { name: 'consistency', of: 'the subkeys' } },
        { insteadOfKey: 'an operation takes its key as its value', shapes: { read: READ }, returnsNothing: ['write'] },
      ),
    ],
    generator(random) {
      const keys: number[] = [];
      return {
        next(id) {
          if (keys.length > 0 && random.percent(70)) return ['read', random.pick(keys.slice(-RECENT_KEYS))];
          keys.push(id);
          return ['write', id];
        },
        final: () => [['read', keys.at(-1) ?? 0]],
      };
    },
  };
}
