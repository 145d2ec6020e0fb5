import pc from 'picocolors';
import type { Standing } from '../../../checkers/core/claims/summary.ts';
import type { Exercised } from '../../../checkers/core/verdict.ts';
import { countedWords } from '../../../history/text/plain-text.ts';
import { shownCounters } from '../../counters.ts';
import { paint } from './paint.ts';

/** A verdict, coloured if the terminal supports it. */
export function paintVerdict(verdict: Standing): string {
  const colours = {
    holds: 'green',
    violated: 'red',
    unknown: 'yellow',
    vacuous: 'yellow',
    'partly tested': 'yellow',
  } as const;
  return pc.isColorSupported ? paint(colours[verdict], verdict) : verdict;
}

/** Such as `1234 reads, 56 writes`: how often a guarantee was exercised, in the checker's order and without zeros. */
export function describeExercised(exercised: Exercised): string {
  return shownCounters(exercised)
    .map(([what, times]) => `${times} ${countedWords(times, what)}`)
    .join(', ');
}

/** Such as `3 runs` or `1 run`. */
export function count(times: number, noun: string): string {
  return `${times} ${noun}${times === 1 ? '' : 's'}`;
}

/** A duration in seconds or milliseconds. */
export function describeMicros(micros: number): string {
  return micros >= 1_000_000 ? `${(micros / 1_000_000).toFixed(1)} s` : `${Math.round(micros / 1000)} ms`;
}

/** The name of a system with its CAP choice, if it has one. */
export function withCap(name: string, cap: string | undefined): string {
  return cap === undefined ? name : `${name} (${cap})`;
}
