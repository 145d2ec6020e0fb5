import { type ListedBug, titleOf } from '../listed-bugs.ts';

/** A seed whose run violates a guarantee. */
export interface Hit {
  readonly seed: number;
  readonly guarantee: string;
}

export interface Trial {
  readonly listed: ListedBug;
  /** The first detection by any guarantee, and by a black-box guarantee. */
  readonly first: Hit | undefined;
  readonly blackBox: Hit | undefined;
}

const FEW_SEEDS = 20;

/** A row of Markdown. */
export function rowOf({ listed, first, blackBox }: Trial): string {
  const why = listed.invisible === undefined ? '**missed**' : `Invisible. ${listed.invisible}`;
  const title = titleOf(listed) + ('variant' in listed ? ` (variant \`${listed.variant}\`)` : '');
  return `| ${title} | ${first?.seed ?? 'none'} | ${blackBox?.seed ?? 'none'} | ${first === undefined ? why : `\`${first.guarantee}\``} |`;
}

export const TABLE_HEAD = '| bug | first seed | black-box | detected by |\n| --- | --- | --- | --- |';

/** Counts the bugs that clients can see, and reports whether the goal is met: 95 % detected, half within 20 seeds. */
export function tallyOf(trials: readonly Trial[], seeds: number): { readonly text: string; readonly isMet: boolean } {
  const visible = trials.filter(({ listed, first }) => listed.invisible === undefined || first !== undefined);
  const within = (max: number): number => visible.filter(({ first }) => first && first.seed <= max).length;
  const share = (max: number): string =>
    `${within(max)} (${Math.floor((100 * within(max)) / Math.max(1, visible.length))} %) within ${max} seeds`;
  const isMet = 100 * within(seeds) >= 95 * visible.length && 2 * within(FEW_SEEDS) >= visible.length;
  const text =
    `Clients can see ${visible.length} of these ${trials.length} bugs. Detected: ${share(seeds)}, ` +
    `${share(FEW_SEEDS)}.\nBlack-box guarantees alone detect ${trials.filter(({ blackBox }) => blackBox).length} within 100 seeds. The goal of 95 % and 50 % is ${isMet ? 'met' : 'not met'}.`;
  return { text, isMet };
}
