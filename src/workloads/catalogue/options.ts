import { FINAL_READ_RULES } from '../../checkers/core/operations/final-reads.ts';
import { LINEARIZABILITY_OPTIONS } from '../../checkers/linearizability/check-linearizability.ts';
import { REENTRY_MODES } from '../../checkers/leases/lease-spec.ts';
import { SESSION_GUARANTEES } from '../../checkers/sessions/check-session-guarantees.ts';
import { STALENESS_BOUND } from '../../checkers/staleness/check-staleness.ts';
import { PAYMENT_ROWS } from '../../history/payment-names.ts';
import { checkOptions, is, type OptionRule } from '../../support/options.ts';

/** An option has one meaning in all workloads that take it. */
const RULES: Readonly<Record<string, OptionRule>> = {
  ...LINEARIZABILITY_OPTIONS,
  ...FINAL_READ_RULES,
  accounts: is.either(is.positiveInteger, is.listOf(is.anything)),
  allLevels: is.boolean,
  allowStaleFinalReads: is.boolean,
  assume: is.listOf(is.anything),
  atLeastOnce: is.boolean,
  broadcast: is.boolean,
  cache: is.boolean,
  conflictPercent: is.percent,
  decrements: is.boolean,
  eventual: is.boolean,
  finalPolls: is.wholeNumber,
  guarantees: is.listOf(is.oneOf(SESSION_GUARANTEES)),
  ignoreFields: is.strings,
  isolation: is.string,
  keyCount: is.positiveInteger,
  keysPerAccount: is.boolean,
  max: is.positiveInteger,
  maxStaleness: STALENESS_BOUND,
  maxTxnLength: is.positiveInteger,
  maxWritesPerKey: is.nonNegative,
  negativeBalances: is.boolean,
  onDecided: is.function,
  oneChargePerOrder: is.boolean,
  onlyFinalReads: is.boolean,
  padding: is.anything,
  partitions: is.positiveInteger,
  permits: is.positiveInteger,
  provider: is.boolean,
  readers: is.boolean,
  readPercent: is.percent,
  reentry: is.oneOf(REENTRY_MODES),
  retryPercent: is.percent,
  rows: is.oneOf(PAYMENT_ROWS),
  skewPercent: is.percent,
  toleranceMillis: is.wholeNumber,
  total: is.anything,
  ttlMillis: is.required(is.nonNegative),
};

/**
 * @param names the options that the workload takes
 * @throws UnknownNameError or TypeError
 */
export function checkWorkloadOptions(subject: string, options: object, names: readonly string[]): void {
  checkOptions(subject, options, Object.fromEntries(names.map((name) => [name, RULES[name]!])));
}
