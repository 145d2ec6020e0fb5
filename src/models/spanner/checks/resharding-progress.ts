import {
  cite,
  firstDisruption,
  groupBy,
  type Guarantee,
  type History,
  type Invocation,
  resultOf,
  sentence,
  type Verdict,
  verdictOf,
} from 'capcheck/checkers';

/** @param toleratedRefusals how many valid requests may be refused by chance, because transactions lock their keys */
export function reshardingProgress({ toleratedRefusals }: { readonly toleratedRefusals: number }): Guarantee {
  return {
    name: 'resharding-progress',
    promise: 'A healthy cluster splits and merges tablets on request.',
    evidence: 'black-box',
    parameters: { toleratedRefusals },
    anomalies: {
      'refused-resharding': 'Every split and merge was refused, including valid ones before the first fault.',
    },
    check: (history) => check(history, toleratedRefusals),
  };
}

/**
 * Finds a system that refuses every `split` { at } and `merge` { at }, even before the first fault. If all of them failed,
 * the tablets never changed. Then a tablet began at a key all the time or never, so that either the merges or the splits
 * at this key were possible. O(requests).
 */
function check(history: History, toleratedRefusals: number): Verdict {
  const requests = history.of('split', 'merge');
  const countOf = (outcome: string): number => requests.filter((request) => request.outcome === outcome).length;
  const exercised = { requests: requests.length, succeeded: countOf('ok') };
  const whyVacuous = exercised.succeeded === 0 ? 'no split or merge is known to have succeeded' : undefined;
  if (countOf('fail') < requests.length) return verdictOf([], exercised, whyVacuous);
  const firstFault = firstDisruption(history);
  const faultFree = requests.filter(
    (request) => typeof keyOf(request) === 'string' && resultOf(request).index < firstFault,
  );
  const pairs = [...groupBy(faultFree, keyOf).values()].flatMap((atKey) => {
    const merges = atKey.filter(({ invoke }) => invoke.f === 'merge');
    const splits = atKey.filter(({ invoke }) => invoke.f === 'split').slice(0, merges.length);
    return splits.map((split, i) => [split, merges[i]!] as const);
  });
  if (pairs.length <= toleratedRefusals) return verdictOf([], exercised, whyVacuous);
  const [split, merge] = pairs[0]!;
  const refused = sentence`Every split and merge was refused, although at least ${pairs.length} were valid before the first fault, such as either ${split} or ${merge}.`;
  const { operations } = cite.list(pairs.slice(0, toleratedRefusals + 1).flat());
  return verdictOf([{ kind: 'refused-resharding', ...refused, operations }], exercised);
}

function keyOf({ invoke }: Invocation): unknown {
  const { at }: { at?: unknown } = invoke.value ?? {};
  return at;
}
