import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { SimulationError } from '../../../../src/definition/runners/run-phases.ts';
import { type CaseFile, caseOf, writeCase } from '../../../../src/search/cases/case-file.ts';
import { codeVersion } from '../../../../src/search/cases/code-version.ts';
import { runCase } from '../../../../src/search/cases/recorded-case.ts';
import { drawPlan, readCase, simulatePlan, systemNamed } from '../../../helpers/bundled.ts';
import { errorOf } from '../../../helpers/error-of.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

let original: CaseFile;

beforeAll(() => {
  const request = {
    system: 'dynamo',
    variant: 'strict-quorum',
    preset: 'everything',
    outsideFaultModel: null,
  } as const;
  original = caseOf({}, simulatePlan(drawPlan({ ...request, seed: 5, operations: 40 })));
});

test('round-trips a case, and leaves no other files', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'case.json');
  writeCase(path, original);
  expect(readCase(path)).toEqual(original);
  expect(readdirSync(folder)).toEqual(['case.json']);
  expect(original.codeVersion).toBe(codeVersion({}));
});

test('a file that cannot be written leaves nothing behind', () => {
  const folder = temporaryFolder();
  expect(() => {
    writeCase(join(folder, 'missing', 'case.json'), original);
  }).toThrow('ENOENT');
  expect(readdirSync(folder)).toEqual([]);
});

describe('an invalid case', () => {
  function problemWith(text: string): string | undefined {
    const path = join(temporaryFolder(), 'case.json');
    writeFileSync(path, text);
    return errorOf(() => readCase(path))?.replace(path, 'FILE');
  }

  const changed = (change: object): string => JSON.stringify({ ...original, ...change });
  const planned = (change: object): string => changed({ plan: { ...original.plan, ...change } });

  test('names the first field that is wrong', () => {
    expect(problemWith(changed({ digest: 'xyz' }))).toBe(
      'CaseError: FILE: field "digest" is "xyz", but must match pattern "^[0-9a-f]{16}$".',
    );
    expect(problemWith(planned({ seed: -1 }))).toBe('CaseError: FILE: field "plan.seed" is -1, but must be >= 0.');
    expect(problemWith(planned({ settings: { n: 'three' } }))).toBe(
      'CaseError: FILE: field "plan.settings.n" is "three", but must be number,boolean.',
    );
    const { plan: _, ...without } = original;
    expect(problemWith(JSON.stringify(without))).toBe("CaseError: FILE: must have required property 'plan'.");
    expect(problemWith(changed({ extra: 1 }))).toBe('CaseError: FILE: must NOT have additional properties ("extra").');
  });

  test('lists the available names for an unknown fault or shape', () => {
    const cut = { kind: 'partition', id: 1, atMicros: 1, durationMicros: 1, shape: 'halfs', grudge: {} };
    expect(problemWith(planned({ faults: [{ ...cut, kind: 'crush' }] }))).toMatch(
      /^CaseError: FILE: field "plan\.faults\.0": unknown fault "crush"\. Did you mean "crash"\? Available: bad-configuration, bandwidth, .*\.$/,
    );
    expect(problemWith(planned({ faults: [cut] }))).toMatch(
      /^CaseError: FILE: field "plan\.faults\.0\.shape": unknown shape "halfs"\. Did you mean "halves"\? Available: halves, .*\.$/,
    );
  });

  test('reports names that its plan references but does not define', () => {
    const fault = { kind: 'crash', id: 1, atMicros: 1, durationMicros: 1, targets: ['n9'] };
    expect(problemWith(planned({ faults: [fault] }))).toBe(
      'CaseError: FILE: fault 1 refers to "n9", which is not in the plan. Available: n1, n2, n3, n4, n5, n6.',
    );
    expect(problemWith(planned({ variant: 'strict' }))).toMatch(
      /^CaseError: FILE: field "plan.variant": unknown dynamo variant "strict"/,
    );
    expect(problemWith(planned({ preset: 'chaos' }))).toMatch(
      /^CaseError: FILE: field "plan.preset": unknown fault "chaos"/,
    );
  });

  test('reports a setting that is invalid for its system', () => {
    expect(problemWith(planned({ settings: { ...original.plan.settings, replicas: 0 } }))).toBe(
      'CaseError: FILE: setting replicas of dynamo must be an integer from 2 to 6, not 0.',
    );
  });

  /** Three operations, of which dynamo cannot perform the second. */
  const spoilt = (): CaseFile['plan'] => ({
    ...original.plan,
    faults: [],
    operations: original.plan.operations.slice(0, 3).map((one, i) => (i === 1 ? { ...one, f: 'add', value: 7 } : one)),
  });

  function replay(text: string): ReturnType<typeof runCliHere> {
    const folder = temporaryFolder();
    const path = join(folder, 'case.json');
    writeFileSync(path, text);
    return runCliHere('replay', path, '--out', folder);
  }

  test.each([{}, { codeVersion: 'another', planHash: undefined }])(
    'names the operation that its system cannot perform: %o',
    async (recorded) => {
      expect(await replay(changed({ ...recorded, plan: spoilt() }))).toMatchObject({
        code: 254,
        err: expect.stringContaining('case.json: field "plan.operations.1" (add 7): dynamo'),
      });
    },
  );

  test('an unedited plan is not blamed for an error in the code', async () => {
    const { run, result } = simulatePlan({ ...spoilt(), operations: [] });
    const recorded = caseOf({}, { run: { ...run, plan: spoilt() }, result });
    const opened = { system: systemNamed(recorded.plan.system), path: 'case.json', recorded };
    await expect(runCase(opened)).rejects.toThrow(SimulationError);
  });

  test('a diverging run is an internal error only if the plan is the recorded one', async () => {
    const edited = await replay(planned({ faults: [] }));
    expect(edited.err).toContain('Its plan was edited.');
    expect(edited.code).toBeLessThanOrEqual(2);
    expect((await replay(changed({ digest: '0'.repeat(16) }))).code).toBe(255);
    expect(await replay(changed({ events: 1e15 }))).toMatchObject({
      code: 254,
      err: expect.stringContaining('field "events"'),
    });
  });

  test('a case without a recording is replayed, and says when it does not show its anomaly', async () => {
    const expected = { guarantee: 'convergence', kind: 'other' };
    const plan = drawPlan({ system: 'dynamo', variant: 'hash-per-process', preset: 'none', seed: 1, operations: 40 });
    const { code, out, err } = await replay(JSON.stringify({ format: original.format, plan, expected }));
    expect(code).toBe(1);
    expect(out).toContain(`digest ${simulatePlan(plan).run.digest}`);
    expect(err).toBe('The case no longer reproduces its anomaly (other of convergence).\n');
  });

  test('a recording must be complete', () => {
    expect(problemWith(changed({ checkpoints: undefined }))).toContain('checkpoints');
  });

  test('reports a file that is truncated, empty or of another format', () => {
    const text = JSON.stringify(original);
    expect(problemWith(text.slice(0, -20))).toBe('CaseError: FILE: the file is truncated: unexpected end of JSON.');
    expect(problemWith('  ')).toBe('CaseError: FILE: the file is empty; expected a case file.');
    expect(problemWith('PK')).toBe('CaseError: FILE: the file is not valid JSON; expected a case file.');
    expect(problemWith('null')).toBe(
      'CaseError: FILE: not a case file: its format is undefined, expected "capcheck-case/1".',
    );
    expect(errorOf(() => readCase('.'))).toBe('CaseError: .: this is a directory; expected a case file.');
  });
});
