import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readCaseFile } from '../../../../src/search/cases/case-file.ts';
import { command } from '../../../../src/services/definition/nodes/command.ts';
import { exportSystem, fakeLiveSystem } from '../../../helpers/live/fake-runner.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const PAGE = readFileSync(new URL('../../../../docs/reference/live.md', import.meta.url), 'utf8');
/** The scenario that the page shows. */
const SCENARIO = /^```json\n(.*?)^```$/ms.exec(PAGE)?.[1] ?? '';

test('the scenario of the reference runs at its own times', async () => {
  const out = temporaryFolder();
  const path = join(out, 'scenario.json');
  writeFileSync(path, SCENARIO);
  const system = fakeLiveSystem({}, { nodes: { n: command(['kafka'], { count: 3 }) }, timeLimitMillis: 30_000 });
  await runCliHere('live', exportSystem(system, 'acks_1'), '--variant', 'acks-1', '--scenario', path, '--out', out);
  expect(readCaseFile(join(out, 'runs/tally/seed-1/case.json')).plan).toMatchObject({
    faults: [{ kind: 'partition', grudge: { n1: ['n2', 'n3'] }, atMicros: 5_000_000, durationMicros: 8_000_000 }],
    durationMicros: 30_000_000,
  });
});
