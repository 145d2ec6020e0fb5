import { median } from '../../../src/search/recall/recall.ts';
import { type ListedBug, titleOf } from '../listed-bugs.ts';
import type { Result } from '../runtime.ts';

export interface Trial {
  readonly listed: ListedBug;
  readonly runs: number;
  /** The runs that violated a guarantee or an invariant. */
  readonly detections: readonly Result[];
}

export const TABLE_HEAD =
  '| bug | set | runs | detections per 100 runs | black-box | first detected by |\n| --- | --- | --: | --: | --: | --- |';

function perHundred({ detections, runs }: Trial): number {
  return Number(((100 * detections.length) / runs).toFixed(1));
}

function blackBoxOnly(trial: Trial): Trial {
  return { ...trial, detections: trial.detections.filter(({ outcome }) => outcome === 'black-box') };
}

/** A row of Markdown. */
export function rowOf(trial: Trial): string {
  const { listed, runs, detections } = trial;
  const why = listed.invisible === undefined ? '**missed**' : `Invisible. ${listed.invisible}`;
  const title = titleOf(listed) + ('variant' in listed ? ` (variant \`${listed.variant}\`)` : '');
  const by = detections[0] === undefined ? why : `\`${detections[0].cause}\``;
  return `| ${[title, listed.set ?? '', runs, perHundred(trial), perHundred(blackBoxOnly(trial)), by].join(' | ')} |`;
}

/** Counts the bugs that clients can see. The goal is met if all of them are detected. */
export function tallyOf(trials: readonly Trial[], seeds: number): { readonly text: string; readonly isMet: boolean } {
  const isDetected = ({ detections }: Trial): boolean => detections.length > 0;
  const visible = trials.filter((trial) => trial.listed.invisible === undefined || isDetected(trial));
  const detected = visible.filter(isDetected).length;
  const rates = visible.map(perHundred);
  const text =
    `Clients can see ${visible.length} of these ${trials.length} bugs; ${detected} are detected within ${seeds} seeds, ` +
    `${visible.map(blackBoxOnly).filter(isDetected).length} by a black-box guarantee.\n` +
    `The median bug is detected in ${median(rates) ?? 0} of 100 runs, and ${rates.filter((rate) => rate < 5).length} in fewer than 5.`;
  return { text, isMet: detected === visible.length };
}
