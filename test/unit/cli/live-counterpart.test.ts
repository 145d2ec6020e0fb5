import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Verdict } from '../../../src/checkers/verdict.ts';
import { LiveCounterpart } from '../../../src/cli/live-counterpart.ts';
import {
  type Comparison,
  countAnswers,
  differencesOf,
  counterpartPage,
} from '../../../src/report/counterpart-page.tsx';
import { ScenarioFile } from '../../../src/search/scenario-file.ts';
import { command } from '../../../src/service/command.ts';
import { COUNTER_TEST, fakeSession } from '../../helpers/live/fake-runner.ts';
import { Recording } from '../../helpers/recording.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';
import { ALL_SYSTEMS } from '../../helpers/bundled.ts';

const PAGE = readFileSync(new URL('../../../docs/reference/live.md', import.meta.url), 'utf8');
/** The scenario that the page shows. */
const SCENARIO = /^```json\n(.*?)^```$/ms.exec(PAGE)?.[1] ?? '';

const KAFKA = { ...COUNTER_TEST, name: 'kafka', setting: 'acks-1', nodes: { n: command(['kafka'], { count: 3 }) } };

function counterpartOf(text: string): LiveCounterpart | undefined {
  const path = join(temporaryFolder(), 'scenario.json');
  writeFileSync(path, text);
  return LiveCounterpart.of(ALL_SYSTEMS, KAFKA, ScenarioFile.read(ALL_SYSTEMS, path));
}

test('the times of a scenario are stretched to the length of the real run', () => {
  expect(counterpartOf(SCENARIO)!.plannerOf(fakeSession({}, KAFKA), 30_000)(1)).toMatchObject({
    faults: [{ kind: 'partition', deaf: { n1: ['n2', 'n3'] }, atMicros: 6_000_000, durationMicros: 9_000_000 }],
    live: { durationMicros: 30_000_000 },
  });
});

test('a scenario that names no system has no counterpart', () => {
  expect(counterpartOf(SCENARIO.replace('"system": "kafka",', ''))).toBeUndefined();
});

/** A store that rejects requests during a partition. */
const REAL = new Recording(['n1', 'n2', 'n3'])
  .perform(0, 'send', [['send', '0', 1]])
  .start('partition', 0, { deaf: {} })
  .invoke(0, 'send', [['send', '0', 2]])
  .complete(0, 'fail')
  .heal()
  .perform(0, 'send', [['send', '0', 3]])
  .history();

test('the model with the weakness of the setting runs the same scenario', () => {
  const verdict: Verdict = { verdict: 'holds', exercised: {} };
  const counterpart = counterpartOf(SCENARIO.replace('"steps"', '"workload": { "operations": 100 }, "steps"'))!;
  const comparison = counterpart.compare(REAL, [{ name: 'no-lost-record', verdict }], 1);
  expect(comparison).toMatchObject({ system: 'kafka acks-one', runs: 1, guarantees: [{ real: 'holds' }] });
  expect([...comparison.simulated.keys()].sort()).toEqual(['no fault', 'partition']);
});

test('differences between a store and its model are reported on the console and on the page', () => {
  const answers = { ok: 99, fail: 1, info: 0 };
  const comparison: Comparison = {
    ...{ scenario: 'cut', description: 'a cut', system: 'kafka', runs: 20 },
    guarantees: [
      { name: 'no-lost-record', real: 'violated', violated: 3 },
      { name: 'no-duplicate-record', real: 'violated', violated: 0 },
      { name: 'record-order', real: 'holds', violated: 2 },
    ],
    real: countAnswers([REAL]),
    simulated: new Map([
      ['no fault', answers],
      ['partition', answers],
    ]),
  };
  const differences = [
    'no duplicate record is violated by the real store, but by the model in none of 20 runs',
    'record order is violated by the model in 2 of 20 runs, but not by the real store',
    'during partition, the real store acknowledges 0 % of all sends, the model 99 %',
  ];
  expect(differencesOf(comparison)).toEqual(differences);
  const page = counterpartPage('kafka', comparison);
  for (const difference of differences) expect(page).toContain(`<li>${difference}.</li>`);
});

test.each([
  [SCENARIO.replace('partition', 'loss'), 'unknown live fault "loss"'],
  [SCENARIO.replace('"2s"', '"20s"'), '20s must be before the heal'],
])('a scenario that cannot run on the store is rejected: %#', (text, message) => {
  expect(() => counterpartOf(text)!.plannerOf(fakeSession({}, KAFKA))).toThrow(message);
});
