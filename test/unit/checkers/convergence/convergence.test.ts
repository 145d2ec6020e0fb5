import { expect, test } from 'vitest';
import { checkConvergence, convergence, entry, historyFrom } from '../../../../src/api/index.ts';
import { unordered } from '../../../../src/api/unstable/checkers.ts';
import { messageOf, summaryOf } from '../../../helpers/anomalies.ts';
import { Recording } from '../../../helpers/recording.ts';

const operations = {
  reads: { fetch: entry.fields('id', 'doc') },
  writes: { store: entry.fields('id', 'doc') },
  ignore: ['ping'],
};
const settled = convergence({ operations, settleMicros: 1_000_000 });

function fetched(recording: Recording, ...docs: unknown[]): Recording {
  for (const [process, doc] of docs.entries()) recording.perform(process, 'fetch', { id: 'a' }, { id: 'a', doc });
  return recording;
}

const stored = (): Recording => new Recording().perform(0, 'store', { id: 'a', doc: 1 }).perform(0, 'ping', null);

test('reads must agree once the settle time has passed', () => {
  expect(settled).toMatchObject({ evidence: 'black-box', parameters: { settleMicros: 1_000_000 } });
  expect(summaryOf(settled.check(fetched(stored().wait(1000), 1, 1).history()))).toBe('holds');
  const verdict = settled.check(fetched(stored().wait(1000), 1, null).history());
  expect(verdict).toMatchObject({ anomalies: [{ kind: 'diverged-reads', operations: [5, 6, 7, 8] }] });
  expect(messageOf(verdict)).toMatch(
    /^Key a did not converge: client 0.* returned 1, but client 1.* returned nothing\.$/,
  );
});

test.each([
  ['the reads are too early', fetched(stored().wait(900), 1, 2)],
  ['a fault ended too recently', fetched(stored().start('partition', 1, {}).wait(1000).stop('partition', 1), 1, 2)],
  ['a fault is still active', fetched(stored().start('partition', 1, {}).wait(1000), 1, 2)],
  ['a key is read only once', fetched(stored().wait(1000), 1)],
])('vacuous if %s', (_, recording) => {
  expect(summaryOf(settled.check(recording.history()))).toBe('vacuous');
});

test('reads of a set that are marked as final', () => {
  const reads = (...values: number[][]) =>
    historyFrom(
      values.flatMap(
        (value, process) =>
          [
            { process, type: 'invoke', f: 'read', value: null, 'final?': process > 0 },
            { process, type: 'ok', f: 'read', value },
          ] as const,
      ),
    );
  const sets = { reads: { read: entry.whole }, writes: { add: entry.whole } };
  const history = reads([1], [1, 2], [2, 1]);
  expect(summaryOf(checkConvergence(history, { operations: sets, normalize: unordered }))).toBe('holds');
  expect(summaryOf(checkConvergence(history, { operations: sets }))).toBe('violated diverged-reads');
  expect(() => checkConvergence(history, { settleMicros: 1 })).toThrow(/the history has no times/);
});

test('an operation that is not listed is an error', () => {
  const history = stored().perform(0, 'patch', { id: 'a' }).history();
  expect(() => settled.check(history)).toThrow(
    /operation 5, field "f": unknown operation "patch"; expected fetch, store/,
  );
});

test('reported states make the check white-box, and a missing key counts', () => {
  const entries = ({ value }: { value?: unknown }) =>
    Object.entries(value ?? {}).map(([key, held]) => ({ key, value: held }));
  const { evidence, check } = convergence({ replicas: { observation: 'dump', entries } });
  const verdict = check(new Recording().observe('s1', 'dump', { x: 1 }).observe('s2', 'dump', {}).history());
  expect(evidence).toBe('white-box');
  expect(messageOf(verdict)).toBe(
    'Key x did not converge: s1 (observation 1) has 1, but s2 (observation 2) does not have it.',
  );
});
