import type { ClaimResult } from '../../checkers/core/claims/claim-result.ts';
import { INVARIANTS, NO_LIVELOCK } from '../../checkers/core/implicit-guarantees.ts';
import type { Anomaly } from '../../checkers/core/verdict.ts';
import type { Run } from '../../definition/run.ts';
import {
  type Frame,
  framesOf,
  isInModel,
  originOf,
  placeText,
  type SourceLine,
} from '../../support/source-positions.ts';

/** Adds the assertion's source location to each broken invariant, and the loop's to a livelock. */
export function withSources(claimResult: ClaimResult, { stacks }: Run): ClaimResult {
  if (stacks === undefined) return claimResult;
  const guarantees = claimResult.guarantees.map((result) => {
    const find = result.name === INVARIANTS.name ? findAssertion : result.name === NO_LIVELOCK.name && findModelCode;
    if (find === false || result.verdict.verdict !== 'violated') return result;
    const located = (anomaly: Anomaly): Anomaly => {
      const origin = find(framesOf(stacks.get(anomaly.operations[0]!) ?? ''));
      return origin === undefined ? anomaly : { ...anomaly, source: placeText(origin) };
    };
    const [first, ...others] = result.verdict.anomalies;
    return { ...result, verdict: { ...result.verdict, anomalies: [located(first), ...others.map(located)] as const } };
  });
  return { ...claimResult, guarantees };
}

/** The code that called the host. The innermost frame is the host's own, and its assertions may call each other. */
function findAssertion(frames: readonly Frame[]): SourceLine | undefined {
  const [host, ...callers] = frames
    .filter(({ name }, i) => i === 0 || !/\balways\d*$/.test(name))
    .map((frame) => originOf(frame));
  return callers.find(({ file }) => file !== host!.file);
}

function findModelCode(frames: readonly Frame[]): SourceLine | undefined {
  return frames.map((frame) => originOf(frame)).find(isInModel);
}
