// What the pages of some reference systems say about the cause of their anomaly.
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { type CaseView, caseViewOf, witnessText } from '../../../../../src/report/html/case/case-view.ts';
import { packageFile } from '../../../../../src/support/package-files.ts';
import { readCase, simulatePlan, systemNamed } from '../../../../helpers/bundled.ts';
import { casePage } from '../../../../../src/report/html/page-html.ts';
import { between, textOf } from '../../../../helpers/report/html.ts';

function viewOf(name: string): CaseView {
  const caseFile = fileURLToPath(packageFile(`histories/${name}.case.json`));
  const { plan, shrunk } = readCase(caseFile);
  const failure = { caseFile, ...simulatePlan(plan, { trace: true }), ...(shrunk && { shrunk }) };
  return caseViewOf(failure, systemNamed(plan.system));
}

function storyOf(name: string): string {
  const { failure, system } = viewOf(name);
  return textOf(between(casePage(failure!, system), '<ol class="story-steps">', '</ol>'));
}

test('kafka: the send of the duplicate names its retry', () => {
  expect(storyOf('kafka/no-sequence-numbers')).toMatch(/send of \d+ to .*?\. Resent after unknown outcome at n\d/);
});

test('inventory: the cited reservations raced for the last units', () => {
  const view = viewOf('inventory/check-then-reserve');
  const { cited } = view.citations;
  const last = cited.reduce((a, b) => (a.toNanos > b.toNanos ? a : b));
  expect(witnessText(view)).toContain('ran concurrently');
  expect(cited.length).toBeGreaterThan(1);
  expect(cited.filter(({ toNanos }) => toNanos < last.fromNanos)).toEqual([]);
});

test('stripe: messages name their procedure, and both requests find the key unused before they claim it', () => {
  const { trace, citations } = viewOf('stripe/check-then-set-key');
  const kinds = new Set(trace!.messages.map(({ kind }) => kind));
  expect(['transact', 'claim-key', 'finish-key'].map((kind) => kinds.has(kind))).toEqual([false, true, true]);
  const steps = citations.cited
    .filter(({ invocation }) => invocation !== undefined)
    .map(({ first }) => trace!.annotations.filter(({ operation }) => operation === first.index))
    .map((annotations) => annotations.map(({ value }) => value).join());
  const raced: unknown = expect.stringMatching(/looks up (\S+): unused.*claims \1/);
  expect(steps).toEqual([raced, raced]);
});

test('evcache: a deletion is told from a missing entry, which is allowed', () => {
  const story = storyOf('evcache/forgets-evictions');
  expect(story).toContain('caches the deletion of');
  expect(story).not.toContain('caches nothing');
});

test('geo: the story ends with the entry that outlived its sign-off', () => {
  expect(storyOf('geo/dual-write')).toMatch(/sign-off of d6 .* lists d6 at version 7/);
});

test('an outage of a majority cites the event after which the faults were stable, in one step', () => {
  expect(storyOf('spanner/deaf-leader-stays').match(/\w?Fault 1 Partition/g)).toEqual(['AFault 1 Partition']);
});
