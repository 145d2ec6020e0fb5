import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineSystem } from 'capcheck';
import { checkClaim } from 'capcheck/unstable/checkers';
import {
  caseOf,
  drawPlan,
  explainPlan,
  readCase,
  simulatePlan,
  shrinkPlan,
  signatureOf,
  simulate,
  writeCase,
  writeCasePage,
} from 'capcheck/unstable/search';
import { TOTAL_AVAILABILITY } from 'capcheck/unstable/checkers';
import type { CustomFaultDefinition } from 'capcheck/unstable/simulation';
import { expect, test } from 'vitest';
import { ScenarioFile } from '../../../../src/search/plans/scenario-file.ts';
import { COUNTER } from '../../../helpers/counter-system.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const SYSTEM = defineSystem(COUNTER);
const PLAN = drawPlan(SYSTEM, { seed: 1, preset: 'rollbacks', operations: 40 });
const SIGNATURE = { guarantee: 'invariants', kind: 'the-count-never-decreases' };

test('an invariant that holds changes neither the run nor its verdict', () => {
  const plan = { ...PLAN, faults: [] };
  const unchecked = defineSystem({
    ...COUNTER,
    server: () => {
      let count = 0;
      return { receive: (request) => request.reply(++count) };
    },
  });
  const { run, result } = simulatePlan(SYSTEM, plan);
  expect(run.digest).toBe(simulate(unchecked, plan).digest);
  expect(result.claimResult.guarantees.map(({ name }) => name)).toEqual(['answers']);
  expect(simulatePlan(SYSTEM, { ...plan, operations: [] }).result.claimResult.verdict).toBe('vacuous');
});

test('a broken invariant is in the history, once for each server, and fails any claim', () => {
  const { history } = simulate(SYSTEM, PLAN);
  const reporters = history.operations
    .filter(({ f }) => f === 'broken-invariant')
    .map(({ process }) => String(process));
  expect(reporters.sort()).toEqual(['n1', 'n2', 'n3']);
  expect(signatureOf(checkClaim(history, { guarantees: [], tradeoffs: [] }), SYSTEM, null)).toEqual(SIGNATURE);
});

test('the preset `everything` draws custom faults', () => {
  const kinds = Array.from({ length: 20 }, (_, seed) =>
    drawPlan(SYSTEM, { seed }).faults.map(({ kind }) => kind),
  ).flat();
  expect(kinds).toContain('custom-rollback');
});

test('a custom fault that breaks an invariant shrinks, is explained, replays from its case and is on the page', async () => {
  const { plan } = (await shrinkPlan(SYSTEM, PLAN, { signature: SIGNATURE }))!;
  const targets = [expect.any(String)];
  expect(plan.faults).toMatchObject([{ kind: 'custom-rollback', targets, amounts: { steps: 1, unused: 1 } }]);
  expect(plan.operations).toHaveLength(2);
  const explanation = (await explainPlan(SYSTEM, plan, { signature: SIGNATURE, futures: 1, steps: 2 }))!;
  expect(explanation.faults).toMatchObject([{ isNecessary: true }]);

  const caseFile = join(temporaryFolder(), 'rollback.json');
  const failure = simulatePlan(SYSTEM, plan, { trace: true });
  writeCase(caseFile, caseOf({}, failure));
  expect(simulate(SYSTEM, readCase([SYSTEM], caseFile).plan).digest).toBe(failure.run.digest);
  expect(() => readCase([{ ...SYSTEM, faults: [] }], caseFile)).toThrow(/"plan.faults".*fault "custom-rollback"/);

  const page = readFileSync(writeCasePage(caseFile, { ...failure, caseFile, explanation }, SYSTEM), 'utf8');
  expect(page).toMatch(/<h1[^>]*>An invariant was broken; triggered by a rollback.*the count never decreases/);
  expect(page).toMatch(/row note violation[^>]*broke the invariant/);
  expect(page).toMatch(/Asserted at<\/dt><dd>test.helpers.counter-system\.ts:\d+/);
  expect(page).toMatch(/Fault on n\d: rollback, steps 1, unused 1\./);
});

function scenarioOf(step: object): ScenarioFile {
  const path = join(temporaryFolder(), 'scenario.json');
  const steps = [{ at: '1ms', for: '1s', ...step }];
  writeFileSync(
    path,
    JSON.stringify({ format: 'capcheck-scenario/1', name: 'custom', description: 'One step.', steps }),
  );
  return ScenarioFile.read([SYSTEM], path);
}

test('a step of a scenario names a custom fault, its targets and some of its amounts', () => {
  const draw = (step: object) => drawPlan(SYSTEM, { seed: 1, scenario: scenarioOf(step).scenario }).faults;
  expect(draw({ fault: 'custom-rollback', target: { servers: ['n2'] }, with: { steps: 7 } })).toMatchObject([
    { kind: 'custom-rollback', atMicros: 1000, targets: ['n2'], amounts: { steps: 7, unused: 40 } },
  ]);
  expect(() => draw({ fault: 'custom-rolback' })).toThrow(/step 1, "fault".*"custom-rolback".*custom-rollback/s);
  expect(() => draw({ fault: 'custom-rollback', with: { step: 7 } })).toThrow(/step 1, "with".*"step"/);
});

test('availability is not expected of servers that a custom fault has stopped, and the fault must declare that', () => {
  const outage: CustomFaultDefinition = {
    kind: 'custom-outage',
    begin(node, _amounts, simulation) {
      simulation.crash(node);
      return () => simulation.restart(node);
    },
  };
  const run = (fault: CustomFaultDefinition) => {
    const operations = { increment: { access: 'write', requires: 'any-server' } } as const;
    const claim = { operations, guarantees: [TOTAL_AVAILABILITY] };
    const system = defineSystem({ ...COUNTER, claim, faults: [fault], presets: [] });
    const { scenario } = scenarioOf({ fault: fault.kind, target: 'all' });
    return simulatePlan(system, drawPlan(system, { seed: 1, scenario, operations: 40 })).result.claimResult;
  };
  const { verdict, availabilityCost } = run({ ...outage, serverState: 'down' });
  expect(availabilityCost.answered).toBeLessThan(availabilityCost.operations);
  expect(verdict).toBe('vacuous');
  expect(() => run(outage)).toThrow(/custom-outage stopped n1; add `serverState: 'down'`/);
});
