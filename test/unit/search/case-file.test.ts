import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { runCase } from '../../../src/cli/failing-case.ts';
import { type CaseFile, caseOf, readCase, writeCase } from '../../../src/search/case-file.ts';
import { codeVersion } from '../../../src/search/code-version.ts';
import { drawPlan } from '../../../src/search/draw-plan.ts';
import { runPlan } from '../../../src/search/run-plan.ts';
import { errorOf } from '../../helpers/error-of.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

let original: CaseFile;

beforeAll(() => {
  const request = { system: 'dynamo', variant: 'strict-quorum', preset: 'everything', pastContract: null } as const;
  original = caseOf(runPlan(drawPlan({ ...request, seed: 5, operations: 40 })));
});

test('what was written is read again, and nothing else is left in the folder', () => {
  const folder = temporaryFolder();
  const path = join(folder, 'case.json');
  writeCase(path, original);
  expect(readCase(path)).toEqual(original);
  expect(readdirSync(folder)).toEqual(['case.json']);
  expect(original.codeVersion).toBe(codeVersion());
});

test('a file that can not be written leaves nothing behind', () => {
  const folder = temporaryFolder();
  expect(() => {
    writeCase(join(folder, 'missing', 'case.json'), original);
  }).toThrow('ENOENT');
  expect(readdirSync(folder)).toEqual([]);
});

describe('a case that is not one', () => {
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

  test('says of an unknown fault or shape what there is', () => {
    const cut = { kind: 'partition', id: 1, atMicros: 1, durationMicros: 1, shape: 'halfs', deaf: {} };
    expect(problemWith(planned({ faults: [{ ...cut, kind: 'crush' }] }))).toMatch(
      /^CaseError: FILE: field "plan\.faults\.0": there is no fault "crush"\. Did you mean "crash"\? There are: partition, crash, .*\.$/,
    );
    expect(problemWith(planned({ faults: [cut] }))).toMatch(
      /^CaseError: FILE: field "plan\.faults\.0\.shape": there is no shape "halfs"\. Did you mean "halves"\? There are: halves, .*\.$/,
    );
  });

  test('names what its plan names and does not have', () => {
    const fault = { kind: 'crash', id: 1, atMicros: 1, durationMicros: 1, targets: ['n9'] };
    expect(problemWith(planned({ faults: [fault] }))).toBe(
      'CaseError: FILE: fault 1 names "n9", which is not in the plan; there are n1, n2, n3, n4, n5, n6.',
    );
    expect(problemWith(planned({ variant: 'strict' }))).toMatch(
      /^CaseError: FILE: field "plan.variant": there is no variant of dynamo "strict"/,
    );
    expect(problemWith(planned({ preset: 'chaos' }))).toMatch(
      /^CaseError: FILE: field "plan.preset": there is no preset "chaos"/,
    );
  });

  test('says which setting its system can not have', () => {
    expect(problemWith(planned({ settings: { ...original.plan.settings, replicas: 0 } }))).toBe(
      'CaseError: FILE: field "plan": setting "replicas" must be a positive integer, not 0.',
    );
  });

  /** Three operations, of which dynamo can't perform the second. */
  const spoilt = (): CaseFile['plan'] => ({
    ...original.plan,
    faults: [],
    operations: original.plan.operations
      .slice(0, 3)
      .map((one, nth) => (nth === 1 ? { ...one, f: 'add', value: 7 } : one)),
  });

  function replay(text: string): ReturnType<typeof runCliHere> {
    const path = join(temporaryFolder(), 'case.json');
    writeFileSync(path, text);
    return runCliHere('replay', path);
  }

  test.each([{}, { codeVersion: 'another', planHash: undefined }])(
    'names the operation that its system can not perform: %o',
    async (recorded) => {
      expect(await replay(changed({ ...recorded, plan: spoilt() }))).toMatchObject({
        code: 254,
        err: expect.stringContaining('case.json: field "plan.operations.1" (add 7): dynamo'),
      });
    },
  );

  test('a plan that nobody has edited is not blamed for an error of the code', () => {
    const { run, result } = runPlan({ ...spoilt(), operations: [] });
    const recorded = caseOf({ run: { ...run, plan: spoilt() }, result });
    expect(errorOf(() => runCase('case.json', recorded))).toMatch(/^SimulationError/);
  });

  test('another run is an internal fault only if the plan is the recorded one', async () => {
    const edited = await replay(planned({ faults: [] }));
    expect(edited.err).toContain('Its plan was edited.');
    expect(edited.code).toBeLessThanOrEqual(2);
    expect((await replay(changed({ digest: '0'.repeat(16) }))).code).toBe(255);
    expect(await replay(changed({ events: 1e15 }))).toMatchObject({
      code: 254,
      err: expect.stringContaining('field "events"'),
    });
  });

  test('says that it is cut off, empty, or something else', () => {
    const text = JSON.stringify(original);
    expect(problemWith(text.slice(0, -20))).toBe('CaseError: FILE: the file is cut off: its JSON never ends.');
    expect(problemWith('  ')).toBe('CaseError: FILE: the file is empty; expected a case file.');
    expect(problemWith('PK')).toBe('CaseError: FILE: the file is no JSON; expected a case file.');
    expect(problemWith('null')).toBe(
      'CaseError: FILE: this is no case file: its format is undefined, not "capcheck-case/1".',
    );
    expect(errorOf(() => readCase('.'))).toBe('CaseError: .: this is a folder; expected a case file.');
  });
});
