import { cite, type Guarantee, sentence, type Tradeoff, verdictOf } from 'capcheck/unstable/checkers';
import { faultFreePeriods } from './fault-free.ts';
import { soleHolder } from './updates.ts';

const UPDATES = ['add', 'remove', 'put', 'delete'];

/** `no-lost-addition` excuses an update that had one copy, so this check keeps such updates to times of faults. */
export const SECOND_COPY: Guarantee = {
  name: 'second-copy',
  promise: 'Unless a fault is active, an acknowledged update is on two disks, and so survives the loss of either.',
  evidence: 'white-box',
  anomalies: { 'single-copy': 'An update was acknowledged with one copy, so the loss of one disk would lose it.' },
  check(history) {
    const periodOf = faultFreePeriods(history);
    const updates = history.of(...UPDATES).filter((one) => one.outcome === 'ok' && periodOf(one) !== undefined);
    const anomalies = updates.flatMap((update) => {
      const holder = soleHolder(update);
      if (holder === undefined) return [];
      const text = sentence`${update} was acknowledged when only ${cite.node(holder)} was known to have it, although no fault was active.`;
      return { kind: 'single-copy', ...text };
    });
    const whyVacuous = updates.length === 0 ? 'no update succeeded without faults' : undefined;
    return verdictOf(anomalies, { faultFreeUpdates: updates.length }, whyVacuous);
  },
};

export const SINGLE_COPIES: Tradeoff = {
  name: 'single-copies',
  meaning: 'updates that were on a single disk when acknowledged, out of all acknowledged updates',
  isAnomaly: false,
  measure(history) {
    const updates = history.of(...UPDATES).filter(({ outcome }) => outcome === 'ok');
    const single = updates.filter((update) => soleHolder(update) !== undefined);
    const example = single[0] && sentence`${single[0]} was acknowledged with a single copy`;
    return { observed: single.length, of: updates.length, example };
  },
};
