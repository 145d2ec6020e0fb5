import {
  add,
  type Anomaly,
  cite,
  fieldsOf,
  type Guarantee,
  type History,
  type Integer,
  type Invocation,
  mayPrecede,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/unstable/checkers';

export const CONSTANT_TOTAL: Guarantee = {
  name: 'constant-total',
  promise: 'Transfers move money and never create or lose it: every read of all balances has the same total.',
  evidence: 'black-box',
  anomalies: {
    'wrong-total': 'Two reads of all balances have different totals: money was created or lost.',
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
    readsDuringTransfers: reads.filter((read) =>
      transfers.some((transfer) => mayPrecede(read, transfer) && mayPrecede(transfer, read)),
    ).length,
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
  const text = sameAccounts
    ? sentence`${read} found a total of ${totalOf(found)}, but ${first} found ${totalOf(expected)}. The balances were ${cite.value(found)}.`
    : sentence`${read} found the accounts ${cite.list(Object.keys(found))}, but ${first} found ${cite.list(Object.keys(expected))}.`;
  return { kind: 'wrong-total', ...text };
}

function balancesOf(read: Invocation): Readonly<Record<string, Integer>> {
  return fieldsOf(resultOf(read), '{ account: balance, … }') as Record<string, Integer>;
}

function totalOf(balances: Readonly<Record<string, Integer>>): Integer {
  return Object.values(balances).reduce(add, 0);
}
