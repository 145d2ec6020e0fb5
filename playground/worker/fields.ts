// The fields of the form for histories. They are the flags of `capcheck check`, so a message can't ask for a missing one.
import { TRANSACTION_CHECK_OPTIONS } from '../../src/checkers/isolation/transaction-guarantee.ts';
import { LINEARIZABLE_OPTIONS } from '../../src/checkers/linearizability/linearizable.ts';
import { flagsFor, WORKLOAD_FLAGS } from '../../src/cli/check/check-options.ts';
import { CHECK_OPTIONS } from '../../src/cli/options/check-options.ts';
import type { Option } from '../../src/cli/options/option.ts';
import { SEARCH_OPTIONS } from '../../src/cli/options/run-options.ts';
import { CATALOGUE } from '../../src/workloads/catalogue/catalogue.ts';
import type { Field, HistoryFields } from '../messages.ts';

const OPTIONS: Readonly<Record<string, Option<unknown>>> = { ...CHECK_OPTIONS, guarantee: SEARCH_OPTIONS.guarantee };

/** A menu selects the check. The others need a file system, a growing file or a module of the user's. */
export const FLAGS_WITHOUT_FIELD: readonly string[] = [
  ...['spec', 'claim'],
  ...['checker', 'visualize', 'dot', 'follow', 'pid', 'idleTimeout', 'trustHints'],
];
const VERDICT_FLAGS: readonly string[] = ['guarantee', 'progress', 'requireSuccess', 'maxRecovery', 'expectedError'];

export function historyFields(): HistoryFields {
  const isOfWorkload = (name: string): boolean => name !== 'ignoreField' && WORKLOAD_FLAGS.some((one) => one === name);
  const reading = Object.keys(OPTIONS).filter((name) => !isOfWorkload(name) && !VERDICT_FLAGS.includes(name));
  const ofCheck = (flags: readonly string[]): readonly Field[] => fieldsOf(flags.filter(isOfWorkload));
  const ofWorkloads = CATALOGUE.map(({ name, options, hasKeys }) => {
    return [name, ofCheck(flagsFor(hasKeys === true ? [...options, 'independent'] : options))] as const;
  });
  return {
    spec: ofCheck(flagsFor([...LINEARIZABLE_OPTIONS, 'independent'])),
    isolation: ofCheck(flagsFor(TRANSACTION_CHECK_OPTIONS).filter((name) => name !== 'isolation')),
    workloads: Object.fromEntries(ofWorkloads),
    reading: fieldsOf(reading),
    verdict: fieldsOf(VERDICT_FLAGS),
  };
}

function fieldsOf(names: readonly string[]): readonly Field[] {
  return names
    .filter((name) => !FLAGS_WITHOUT_FIELD.includes(name))
    .map((name) => {
      const { flags, help, isRepeated = false } = OPTIONS[name]!;
      const [flag = '', argument] = flags.split(' ');
      return { name, flag, argument, help, isRepeated };
    });
}
