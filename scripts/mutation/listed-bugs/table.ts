import { median } from '../../../src/search/recall/recall.ts';
import { type ListedBug, titleOf } from '../listed-bugs.ts';
import type { Result } from '../runtime.ts';

export interface Attempt {
  readonly listed: ListedBug;
  readonly runs: number;
  /** The runs that violated a guarantee or an invariant. */
  readonly detections: readonly Result[];
}

export const TABLE_HEAD =
  '| bug | set | runs | detections per 100 runs | black-box | first detected by |\n| --- | --- | --: | --: | --: | --- |';

function perHundred({ detections, runs }: Attempt): number {
  return Number(((100 * detections.length) / runs).toFixed(1));
}

function blackBoxOnly(attempt: Attempt): Attempt {
  return { ...attempt, detections: attempt.detections.filter(({ outcome }) => outcome === 'black-box') };
}

/** A row of Markdown. */
export function rowOf(attempt: Attempt): string {
  const { listed, runs, detections } = attempt;
  const why = listed.invisible === undefined ? '**missed**' : `Invisible. ${listed.invisible}`;
  const title = titleOf(listed) + ('variant' in listed ? ` (variant \`${listed.variant}\`)` : '');
  const by = detections[0] === undefined ? why : `\`${detections[0].cause}\``;
  return `| ${[title, listed.set ?? '', runs, perHundred(attempt), perHundred(blackBoxOnly(attempt)), by].join(' | ')} |`;
}

/** Counts the bugs that clients can see. The goal is met if all of them are detected. */
export function tallyOf(
  attempts: readonly Attempt[],
  seeds: number,
): { readonly text: string; readonly isMet: boolean } {
  const isDetected = ({ detections }: Attempt): boolean => detections.length > 0;
  const visible = attempts.filter((attempt) => attempt.listed.invisible === undefined || isDetected(attempt));
  const detected = visible.filter(isDetected).length;
  const rates = visible.map(perHundred);
  const text =
    `Clients can see ${visible.length} of these ${attempts.length} bugs; ${detected} are detected within ${seeds} seeds, ` +
    `${visible.map(blackBoxOnly).filter(isDetected).length} by a black-box guarantee.\n` +
    `The median bug is detected in ${median(rates) ?? 0} of 100 runs, and ${rates.filter((rate) => rate < 5).length} in fewer than 5.`;
  return { text, isMet: detected === visible.length };
}
