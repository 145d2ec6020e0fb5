// The twins of test/fixtures/services/races whose trials are kept in test/fixtures/trials.
import { fileURLToPath } from 'node:url';

/** For each twin, the worst finding of its buggy variant. */
export const RECORDED_TWINS: Readonly<Record<string, string>> = {
  'both-booked': 'book + book: double-success',
  'deadlock-500': 'fetch + send: unexpected-error',
  duplicate: 'count + count: duplicate-insert',
  'job-before-commit': 'job of write + write: not-atomic',
  'lost-update': 'move + rename: lost-update',
  outbox: 'approve interrupted: partial-write',
  'retry-inside': 'pay interrupted: repeated-write',
  'stale-cache': 'rename + show: not-atomic',
};

export function recordingOf(name: string, variant: 'buggy' | 'correct'): string {
  return fileURLToPath(new URL(`../fixtures/trials/${name}.${variant}.jsonl.gz`, import.meta.url));
}
