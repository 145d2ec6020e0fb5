// Replaces results in the valid sample of every workload and spec. A new one is tested as soon as it has a sample.
import { describe, expect, test } from 'vitest';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { createMonitor } from '../../src/checkers/core/online/monitor.ts';
import { specNames } from '../../src/checkers/linearizability/specs/catalogue.ts';
import type { CheckOptions } from '../../src/cli/check/check-options.ts';
import { chooseCheck } from '../../src/cli/check/choose-check.ts';
import { sameValue } from '../../src/history/canonical.ts';
import { HistoryError } from '../../src/history/history-error.ts';
import { historyFrom } from '../../src/history/read.ts';
import { CATALOGUE } from '../../src/workloads/catalogue/catalogue.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { type Sample, SPEC_SAMPLES, WORKLOAD_SAMPLES } from '../helpers/catalogue-samples.ts';
import { checkContent } from '../helpers/check-content.ts';

type Records = Sample['history'];

const NONSENSE = ['junk', { junk: 'junk' }, [['junk']]];

/** Operations that may return anything. */
const ANY_RESULT = /unique-ids generate|spec set (add|remove)|convergence read|leased-lock acquire/;

/** Replaces the parts of a result that do not repeat its request. For a Kafka send, that is the offset. */
function withStorePart(request: unknown, result: unknown, part: unknown): unknown {
  if (sameValue(request, result)) return result;
  if (!Array.isArray(request) || !Array.isArray(result)) return part;
  if (request[0] === 'send') return result.with(2, [part, request[2]]);
  return result.map((item, i) => withStorePart(request[i], item, part));
}

describe.each<readonly [string, Sample, CheckOptions]>([
  ...specNames.map((spec) => [`spec ${spec}`, SPEC_SAMPLES[spec], { spec }] as const),
  ...CATALOGUE.map(({ name }) => [`workload ${name}`, WORKLOAD_SAMPLES[name]!, { workload: name }] as const),
])('%s', async (name, { history, options }, selection) => {
  const { claim } = await chooseCheck({ ...selection, ...options }, () => Promise.reject(new Error('unused')));
  const anomaliesIn = (records: Records) =>
    checkGuarantees(historyFrom(records), claim).flatMap(({ verdict }) =>
      verdict.verdict === 'violated' ? verdict.anomalies : [],
    );
  const results = [...history.keys()].filter(
    (at) =>
      history[at]!.type === 'ok' &&
      !sameValue(history[at]!.value, history[at - 1]!.value) &&
      !ANY_RESULT.test(`${name} ${history[at]!.f}`),
  );
  const resultWith = (at: number, part: unknown): Records[number] => ({
    ...history[at]!,
    value: withStorePart(history[at - 1]!.value, history[at]!.value, part),
  });
  /** Another client makes the same call, just before the sample's call or just after it. */
  const withCall = (at: number, part: unknown, position: number): Records =>
    history.toSpliced(
      position,
      0,
      ...[history[at - 1]!, resultWith(at, part)].map((entry) => ({ ...entry, process: 9 })),
    );
  const cases = results.flatMap((at) => NONSENSE.map((part) => [at, part] as const));

  test('nonsense is a violation, and every anomaly cites it, even if it is the first result', () => {
    for (const [at, part] of cases)
      for (const position of [at - 1, at + 1]) {
        const records = withCall(at, part, position);
        const cites = anomaliesIn(records).map(
          ({ operations }) => operations.includes(position) || operations.includes(position + 1),
        );
        expect(new Set(cites), jsonLinesOf(records)).toEqual(new Set([true]));
      }
  });

  test('a monitor reports nonsense too', () => {
    for (const [at, part] of claim.guarantees.every(({ online }) => online) ? cases : []) {
      const verdicts = claim.guarantees.map((guarantee) => {
        const monitor = createMonitor(guarantee);
        for (const record of withCall(at, part, at + 1)) monitor.add(record);
        return monitor.end().verdict;
      });
      expect(verdicts).toContain('violated');
    }
  });

  test('a history in which every result is malformed is refused', () => {
    const isMalformed = results.some((at) => anomaliesIn(withCall(at, 'junk', at + 1))[0]?.kind === 'malformed-result');
    // Strings are valid values of a monotonic sequence.
    const junk = name === 'workload monotonic' ? true : 'junk';
    const records = history.map((entry, at) => (results.includes(at) ? resultWith(at, junk) : entry));
    if (!isMalformed) return;
    expect(() => anomaliesIn(records)).toThrow(HistoryError);
  });
});

test.each([
  ['--workload set', ['read', 'read → []', 'add 1', 'read final → [1]'], 0],
  ['--workload counter', ['read', 'read → 0', 'add 1', 'read → 1'], 0],
  ['--workload queue', ['dequeue → []', 'dequeue', 'enqueue 1', 'drain → [1]', 'drain final'], 0],
  ['--workload stream', ['fetch', 'publish 1', 'fetch → [1]', 'fetch final'], 0],
  ['--workload causal-reverse', ['read', 'write 1', 'write 2', 'read → [1,2]'], 0],
  ['--workload unique-ids', ['generate', 'generate → 1'], 1],
  ['--spec counter --independent', ['add [7,1]', "read [7,null] → [7,'x']", 'read [7,null] → [7,1]'], 1],
  ['--isolation serializable', ["txn [['append',0,1],['r',0,[1]]]", "txn [['r',0,null]] → [['r',0,1]]"], 1],
  // An empty result does not show that the client knows the format.
  ['--workload counter', ['read → 0', 'add 1', "read → '1'"], 254],
  ['--workload set', ['read', 'add 1', 'read → 1'], 254],
  // The client's own errors.
  ['--workload counter', ['add 1', 'read → 1', "read → 'x'", "add 'x'"], 254],
  ['--spec fenced-lease', ['acquire → 1', 'acquire → false'], 254],
  ['--spec set', ['add 1', 'contains 1 → true', 'contains 2 → null'], 254],
  ['--workload rw-register', ['write [0,1]', 'read [0,null] → [0,1]', 'read [0,null] → []'], 254],
])('check %s of %j exits with %i', async (flags, lines, code) => {
  expect(await checkContent('h.jsonl', jsonLinesOf(calls(...lines)), ...flags.split(' '))).toMatchObject({ code });
});

test('a poll that skips an invented record is cited with the poll that returned it', async () => {
  const sends = [0, 2].map((n) => `send [['send','p',${n}]] → [['send','p',[${n},${n}]]]`);
  const polls = ['[1,9],', ''].map(
    (record, i) => `${i + 1}: poll [['poll']] → [['poll',{'p':[[0,0],${record}[2,2]]}]]`,
  );
  const { out } = await checkContent('h.jsonl', jsonLinesOf(calls(...sends, ...polls)), '--workload', 'kafka');
  expect(out).toMatch(/int-poll-skip: client 2's poll .* client 1's poll .* shows a record at offset 1/);
});
