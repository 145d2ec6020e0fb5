import { expect, test } from 'vitest';
import { UNIQUE_IDS } from '../../../../src/checkers/unique-ids/check-unique-ids.ts';
import { historyFrom } from '../../../../src/history/read.ts';
import { explainFindings } from '../../../../src/actions/check/circumstances.ts';
import { RecentEntries } from '../../../../src/actions/check/recent-entries.ts';

test('a client keeps its name after its entries were dropped', async () => {
  const history = historyFrom(
    ['alice', 'bob'].flatMap((process) => [
      { process, type: 'invoke', f: 'generate' } as const,
      { process, type: 'ok', f: 'generate', value: 7 } as const,
    ]),
  );
  const recent = new RecentEntries();
  history.operations.forEach((entry, i) => recent.push(entry, i + 1));
  recent.drop(2);
  const findings = [{ name: UNIQUE_IDS.name, verdict: UNIQUE_IDS.check(history) }];
  const explained = await explainFindings(findings, { guarantees: [UNIQUE_IDS], operations: {} }, recent);
  expect(explained.findings[0]!.verdict).toMatchObject({
    anomalies: [{ message: expect.stringMatching(/to alice .* and bob /) }],
  });
});
