import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { command } from '../../../../src/definition/nodes/command.ts';
import {
  type Comparison,
  countAnswers,
  counterpartPage,
  differencesOf,
} from '../../../../src/report/html/counterpart-page.tsx';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { exportSystem, fakeLiveSystem } from '../../../helpers/live/fake-runner.ts';
import { Recording } from '../../../helpers/recording.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const PAGE = readFileSync(new URL('../../../../docs/reference/live.md', import.meta.url), 'utf8');
/** The scenario that the page shows. */
const SCENARIO = /^```json\n(.*?)^```$/ms.exec(PAGE)?.[1] ?? '';

/** Runs a scenario for 30 seconds on a fake cluster. */
async function runScenario(text: string) {
  const out = temporaryFolder();
  const path = join(out, 'scenario.json');
  // Short runs of the model, if there is one.
  writeFileSync(path, text.replace('"system"', '"workload": { "operations": 20 }, "system"'));
  const system = fakeLiveSystem({}, { nodes: { n: command(['kafka'], { count: 3 }) }, timeLimitMillis: 30_000 });
  const file = exportSystem(system, 'acks_1');
  const result = await runCliHere('live', file, '--variant', 'acks-1', '--scenario', path, '--out', out);
  return { ...result, folder: join(out, 'runs/tally/seed-1') };
}

test('a scenario is stretched to the length of the real run, and runs on the model with the same weakness', async () => {
  const { err, folder } = await runScenario(SCENARIO);
  expect(err).toContain('tally and its model kafka acks-one:');
  expect(readCaseFile(join(folder, 'case.json')).plan).toMatchObject({
    faults: [{ kind: 'partition', deaf: { n1: ['n2', 'n3'] }, atMicros: 6_000_000, durationMicros: 9_000_000 }],
    durationMicros: 30_000_000,
  });
  expect(readFileSync(join(folder, 'counterpart.html'), 'utf8')).toMatch(/no fault.*partition/s);
});

test('a scenario that names no system has no counterpart', async () => {
  const { err, folder } = await runScenario(SCENARIO.replace('"system": "kafka",', ''));
  expect(err).not.toContain('its model');
  expect(readCaseFile(join(folder, 'case.json')).plan.faults).toMatchObject([{ atMicros: 2_000_000 }]);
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
  [SCENARIO.replace('partition', 'loss'), 'only the simulation has it'],
  [SCENARIO.replace('"2s"', '"20s"'), '20s must be before the heal'],
])('a scenario that cannot run on the store is rejected: %#', async (text, message) => {
  expect(await runScenario(text)).toMatchObject({ code: 254, err: expect.stringContaining(message) });
});
