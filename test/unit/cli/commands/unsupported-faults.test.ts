import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import runnerExample from '../../../../examples/runner.ts';
import { chooseSettings } from '../../../../src/search/campaign/choose-settings.ts';
import { drawPlan } from '../../../../src/search/plans/draw-plan.ts';
import { systemNamed } from '../../../helpers/bundled.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

/** The runner of this example supports only crashes. */
const CRASHING = { systems: [runnerExample], defaults: [runnerExample], variants: new Map(), modules: [] };

function writeJson(content: unknown): string {
  const path = join(temporaryFolder(), 'input.json');
  writeFileSync(path, JSON.stringify(content));
  return path;
}

function refusal(message: RegExp): object {
  return { code: 254, out: '', err: expect.stringMatching(message) };
}

test("a list with one unsupported kind is refused with the runner's reason", () => {
  expect(() => chooseSettings(CRASHING, [], { faults: 'crash+pause' })).toThrow(
    'cannot inject pause: this runner can only crash its server.',
  );
});

test('a preset is refused only if none of its kinds is supported; otherwise its plans have only those', () => {
  expect(() => chooseSettings(CRASHING, [], { faults: 'split-brain' })).toThrow(
    'saves-late supports none of the faults in the preset "split-brain".',
  );
  expect(chooseSettings(CRASHING, [], { faults: 'everything' })).toMatchObject([{ preset: 'everything' }]);
  const faults = [1, 2, 3, 4, 5].flatMap((seed) => drawPlan(runnerExample, { seed, preset: 'everything' }).faults);
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['crash']));
});

test.each(['--faults', '--nemesis'])('%s refuses a kind outside the fault model', async (flag) => {
  expect(await runCliHere('run', 'spanner', flag, 'crash,lying-fsync')).toEqual(
    refusal(/cannot inject lying-fsync: not in the fault model of spanner\./),
  );
});

test('a model refuses a fault of services in --faults, in a scenario and in a case', async () => {
  const refused = refusal(/cannot inject sync-error: .*service tests/);
  expect(await runCliHere('run', 'synod', '--faults', 'sync-error')).toEqual(refused);

  const steps = [{ fault: 'sync-error', target: 'node', at: '1s', for: '1s' }];
  const scenario = writeJson({ format: 'capcheck-scenario/1', name: 'sync', description: 'Syncs fail.', steps });
  expect(await runCliHere('run', 'synod', '--scenario', scenario)).toEqual(refused);

  const faults = [{ kind: 'sync-error', id: 1, atMicros: 1_000_000, durationMicros: 1_000, targets: ['n1'] }];
  const plan = { ...drawPlan(systemNamed('synod'), { seed: 1, preset: 'none' }), faults };
  expect(await runCliHere('replay', writeJson({ format: 'capcheck-case/1', plan }))).toEqual(refused);
});
