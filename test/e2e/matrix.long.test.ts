// One buggy register, under each runner, goes through the same commands with the same flags and the same assertions.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ShrinkDocument } from '../../src/actions/cases/shrink.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { readCaseFile } from '../../src/search/cases/case-file.ts';
import { parseXml, type XmlElement } from '../helpers/parse-xml.ts';
import { parseResult } from '../helpers/parse-result.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const RUNNERS = [
  { runner: 'model', file: 'model.ts', mode: [] },
  { runner: 'service', file: 'service.ts', mode: [] },
  { runner: 'maelstrom', file: 'program.ts', mode: [] },
  { runner: 'live', file: 'service.ts', mode: ['--live'] },
];

const GUARANTEE = 'linearizable-register';

function parseViolation(command: 'run' | 'replay' | 'shrink', text: string): unknown {
  const document = parseResult(command, text);
  expect(document).toMatchObject({ verdict: 'violated' });
  return document;
}

function descendants(element: XmlElement): readonly XmlElement[] {
  return [element, ...element.children.flatMap(descendants)];
}

describe.each(RUNNERS)('$runner', ({ runner, file, mode }) => {
  test('run, the reporters, replay, shrink and report', async ({ signal }) => {
    const cwd = temporaryFolder();
    const module = resolve('test/fixtures/matrix', file);
    const read = (path: string): string => readFileSync(resolve(cwd, path), 'utf8');
    const capcheck = async (code: number, ...args: readonly string[]): Promise<Finished> => {
      const finished = await runBuiltCli(args, { cwd, signal });
      expect(finished.code, finished.out + finished.err).toBe(code);
      return finished;
    };

    const reporters = ['console', 'json=run.json', 'junit=junit.xml', 'github=github.txt'];
    const { out } = await capcheck(
      1,
      ...[
        'run',
        '--no-shrink',
        module,
        ...mode,
        '--faults',
        'kill',
        '--seeds',
        '1..4',
        '--bail',
        '--workers',
        '1',
        '--out',
        'out',
      ],
      ...reporters.flatMap((reporter) => ['--reporter', reporter]),
    );
    const { results, failures } = parseViolation('run', read('run.json')) as RunDocument;
    expect(results).toMatchObject([{ system: 'register', preset: 'kill' }]);
    const { guarantee, caseFile, reproduce } = failures[0]!;
    expect(guarantee).toBe(GUARANTEE);
    expect(out).toContain(`reproduce: ${reproduce}\n`);
    expect(read('github.txt')).toMatch(new RegExp(`^::error .*${GUARANTEE}`, 'm'));
    const failure = descendants(parseXml(read('junit.xml'))).find(({ name }) => name === 'failure');
    expect(failure?.text).toContain(reproduce);
    const { plan } = readCaseFile(resolve(cwd, caseFile!));
    expect(plan.runner ?? 'model').toBe(runner);
    expect(new Set(plan.faults.map(({ kind }) => kind))).toEqual(new Set(['crash']));

    const replayed = await capcheck(1, ...reproduce.split(' ').slice(2), '--json');
    parseViolation('replay', replayed.out);

    const limits = ['--max-runs', '8', '--workers', '1'];
    const shrinking = await capcheck(1, 'shrink', caseFile!, '--module', module, ...limits, '--json');
    const shrunk = parseViolation('shrink', shrinking.out) as ShrinkDocument;
    expect(shrunk.after.faults + shrunk.after.operations).toBeLessThan(shrunk.before.faults + shrunk.before.operations);
    expect(readCaseFile(resolve(cwd, shrunk.caseFile)).plan.faults).toHaveLength(shrunk.after.faults);
    // The bug needs a crash.
    expect(shrunk.after.faults).toBeGreaterThan(0);
    expect(read(shrunk.page!)).toContain('Process killed');

    const page = /^report: (.*)$/m.exec(out)![1]!;
    for (const path of [page, 'out/index.html']) rmSync(join(cwd, path));
    await capcheck(0, 'report', 'out', '--module', module);
    expect(read('out/index.html')).toContain(GUARANTEE.replace('-', ' '));
    expect(existsSync(join(cwd, page))).toBe(true);
  });
});
