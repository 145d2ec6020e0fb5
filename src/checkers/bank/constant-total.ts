import type { Guarantee } from '../guarantee.ts';
import type { History, Invocation } from '../../history/history.ts';
import { describeInvocation, indicesOf, showValue } from '../describe.ts';
import { add, type Integer } from '../integer.ts';
import { fieldsOf, resultOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';

export const CONSTANT_TOTAL: Guarantee = {
  name: 'constant-total',
  promise: 'Transfers move money and never create or lose it: every reading of all balances has the same total.',
  anomalies: {
    'wrong-total': 'A reading of all balances does not add up: money was made or lost.',
  },
  check: checkConstantTotal,
};

/**
 * Checks that transfers neither create nor destroy money: all successful reads of all balances have the same accounts
 * and the same total as the first read. O(reads × accounts).
 */
export function checkConstantTotal(history: History): Verdict {
  const reads = history.of('balances').filter(({ outcome }) => outcome === 'ok');
  const transfers = history.of('transfer').filter(({ outcome }) => outcome !== 'fail');
  const [first, ...others] = reads;
  const exercised = {
    reads: reads.length,
    transfers: transfers.length,
    readsDuringTransfers: reads.filter((read) => transfers.some((transfer) => overlap(read, transfer))).length,
  };
  const anomalies = first === undefined ? [] : others.flatMap((read) => compareTotals(first, read) ?? []);
  const isIdle = others.length === 0 || transfers.length === 0;
  return verdictOf(
    anomalies,
    exercised,
    isIdle ? 'balances were not read twice, or nothing was transferred' : undefined,
  );
}

function compareTotals(first: Invocation, read: Invocation): Anomaly | undefined {
  const [expected, found] = [balancesOf(first), balancesOf(read)];
  const sameAccounts = Object.keys(expected).sort().join() === Object.keys(found).sort().join();
  if (sameAccounts && totalOf(expected) === totalOf(found)) return undefined;
  const difference = sameAccounts
    ? `found a total of ${totalOf(found)}, not ${totalOf(expected)} as ${describeInvocation(first)}`
    : `found other accounts than ${describeInvocation(first)}`;
  return {
    kind: 'wrong-total',
    message: `${describeInvocation(read)} ${difference}: ${showValue(found)}.`,
    operations: indicesOf(first, read),
  };
}

function balancesOf(read: Invocation): Readonly<Record<string, Integer>> {
  return fieldsOf(resultOf(read), '{ account: balance, … }') as Record<string, Integer>;
}

function totalOf(balances: Readonly<Record<string, Integer>>): Integer {
  return Object.values(balances).reduce(add, 0);
}

function overlap(a: Invocation, b: Invocation): boolean {
  return a.invoke.index < (b.completion?.index ?? Infinity) && b.invoke.index < (a.completion?.index ?? Infinity);
}
