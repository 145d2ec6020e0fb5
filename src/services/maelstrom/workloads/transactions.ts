import { vacuousIf } from '../../../checkers/core/untested.ts';
import { parseLevel } from '../../../checkers/isolation/level.ts';
import { sameValue } from '../../../history/canonical.ts';
import type { History } from '../../../history/history.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { workloadNamed } from '../../../workloads/catalogue/catalogue.ts';
import type { Body } from '../protocol/envelope.ts';
import { listIn, malformed } from '../protocol/replies.ts';
import { keyOptions, type MaelstromOptions } from './options.ts';
import { type ProgramWorkloadDefinition, singleRequests } from './program-workload.ts';

type Step = readonly [f: string, key: number, value: unknown];

/**
 * `list-append` or `rw-register`, with one guarantee for each consistency model.
 *
 * @throws IsolationError for an unknown or unsupported model
 */
export function transactions(name: string, options: MaelstromOptions): ProgramWorkloadDefinition {
  const { consistencyModels = ['strict-serializable'], maxTxnLength = 4 } = options;
  const workloads = consistencyModels.map((model) =>
    workloadNamed(name, { isolation: parseLevel(model), maxTxnLength, ...keyOptions(options) }),
  );
  const [workload] = workloads;
  if (workload === undefined) throw new RangeError('--consistency-models needs at least one model');
  const byName = new Map(workloads.flatMap(({ guarantees }) => guarantees.map((one) => [one.name, one] as const)));
  const readsLists = name === 'list-append';
  return {
    workload: { ...workload, guarantees: [...byName.values()].map((one) => vacuousIf(one, whyIsolated)) },
    sessions: singleRequests({
      txn: {
        request: (txn) => ({ type: 'txn', txn }),
        result: (reply, txn) => completedSteps(reply, txn as readonly Step[], readsLists),
      },
    }),
  };
}

/**
 * Returns a reason to call the run vacuous if no transaction read another's write. Weak isolation levels allow every
 * read to return the initial state, so a node that stores nothing would otherwise pass.
 */
function whyIsolated({ invocations }: History): string | undefined {
  const readsOthers = (steps: readonly Step[]): boolean => {
    const own = steps.flatMap(([f, , value]) => (f === 'r' ? [] : [value]));
    return steps.some(([f, , value]) => f === 'r' && [value ?? []].flat().some((item) => !own.includes(item)));
  };
  return invocations.some(({ outcome, completion }) => outcome === 'ok' && readsOthers(completion!.value as Step[]))
    ? undefined
    : "no transaction read another transaction's write";
}

/**
 * Checks that a reply repeats the requested steps with the read results filled in, and returns those steps. The writes
 * must match too, because checkers take them from the completion.
 */
function completedSteps(reply: Body, requested: readonly Step[], readsLists: boolean): readonly unknown[] {
  const steps = listIn(reply, 'txn');
  if (steps.length !== requested.length) throw malformed(reply, `as many steps as in ${stringifyJson(requested)}`);
  return requested.map(([f, key, value], i) => {
    const step = steps[i];
    const result: unknown = f === 'r' && Array.isArray(step) ? step[2] : value;
    const expected = f === 'r' ? `["r",${key},${readsLists ? 'LIST' : 'VALUE'}]` : stringifyJson(requested[i]);
    const isValidResult = f !== 'r' || !readsLists || result === null || Array.isArray(result);
    if (!isValidResult || !sameValue(step, [f, key, result])) throw malformed(reply, `${expected} as step ${i + 1}`);
    return step;
  });
}
