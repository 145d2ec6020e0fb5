import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { applyMutant, type Mutant, injectMutants, sampleOf } from '../../../scripts/mutation/inject-mutants.ts';
import { LISTED_BUGS, mutantOf, titleOf } from '../../../scripts/mutation/listed-bugs.ts';
import { SAFEGUARDS } from '../../../scripts/mutation/listed-bugs/safeguards.ts';
import { tallyOf, type Attempt } from '../../../scripts/mutation/listed-bugs/table.ts';
import { filesOf } from '../../../scripts/mutation/system-files.ts';
import { inject, type Runner, withRunner } from '../../../scripts/mutation/runner.ts';
import type { PlanRequest } from '../../../src/definition/plan.ts';
import { systemNamed } from '../../helpers/bundled.ts';

const HEAD = 'class Server { #host; constructor(host) { this.#host = host; } *run(a, b) { ';
const TAIL = ' } }';

/** The body of a task, once with each bug. */
function bugsIn(body: string): string[] {
  const source = HEAD + body + TAIL;
  return injectMutants('server.ts', source).map((mutant) =>
    applyMutant(source, mutant).slice(HEAD.length, -TAIL.length),
  );
}

describe('injectMutants', () => {
  test('shifts a bound, and drops either half of a condition or all of it', () => {
    expect(new Set(bugsIn('if (a > b && b) return;'))).toEqual(
      new Set([
        'if (a >= b && b) return;',
        'if (a > b) return;',
        'if (b) return;',
        'if (true) return;',
        'if (false) return;',
      ]),
    );
  });

  test('skips a sync, does not wait for it, and delays it', () => {
    expect(new Set(bugsIn('yield* this.#host.sync(); this.answer(a);'))).toEqual(
      new Set([
        '; this.answer(a);',
        "this.#host.spawn('not awaited', (function* (task) { yield* task; })(this.#host.sync())); this.answer(a);",
        'this.answer(a); yield* this.#host.sync();',
        'yield* this.#host.sync(); ;',
      ]),
    );
  });

  test('spawns tasks on the inherited host of a component', () => {
    const source = 'class Log extends Component { *flush() { yield* this.host.sync(); } }';
    const mutated = injectMutants('log.ts', source).map((mutant) => applyMutant(source, mutant));
    expect(mutated).toContainEqual(expect.stringContaining("this.host.spawn('not awaited'"));
  });

  test('adds one to counts and swaps min and max, but leaves times alone', () => {
    expect(bugsIn('return Math.max(a + 1, b + 6000);')).toEqual([
      'return Math.min(a + 1, b + 6000);',
      'return Math.max(a + 2, b + 6000);',
    ]);
  });

  test('ignores calls that only report to observers', () => {
    expect(bugsIn("this.#host.observe('read', a > b);")).toEqual([]);
    expect(bugsIn("this.#host.always(a > b, 'a is larger');")).toEqual([]);
  });

  test("ignores a model's own assertion functions, and calls of them", () => {
    expect(bugsIn('this.#verifyOrder(a > b); verifyOrder(a > b);')).toEqual([]);
    expect(injectMutants('server.ts', 'function verifyOrder(a, b) { if (a > b) fail(); }')).toEqual([]);
  });
});

test('filesOf lists the parts that a system uses, and neither other parts nor its checks', async () => {
  const files = await filesOf('kafka');
  expect(files).toContain('src/models/kafka/servers/controller.ts');
  expect(files).toContain('src/models/parts/replicated-log/acceptor.ts');
  expect(files.filter((file) => /hash-ring|claim|checks|workload/.test(file))).toEqual([]);
});

describe('sampleOf', () => {
  const [large, small] = ['src/models/parts/log/acceptor.ts', 'src/models/geo/servers/server.ts'];
  const mutantsOf = (file: string, count: number): Mutant[] => injectMutants(file, `{ ${'act();'.repeat(count)} }`);

  test('interleaves small and large directories', () => {
    const sample = sampleOf([...mutantsOf(large, 50), ...mutantsOf(small, 1)], 3);
    expect(sample.map(({ file }) => file)).toEqual([large, small, large, large]);
  });

  test('samples each directory independently, and a larger sample extends a smaller one', () => {
    const own = mutantsOf(small, 20);
    const among = sampleOf([...mutantsOf(large, 50), ...own], 10).filter(({ file }) => file === small);
    expect(among.slice(0, 5)).toEqual(sampleOf(own, 5));
  });

  test('another draw gives another sample', () => {
    const own = mutantsOf(small, 20);
    expect(sampleOf(own, 5, 2)).not.toEqual(sampleOf(own, 5, 1));
  });
});

test.each([...LISTED_BUGS.filter((listed) => 'file' in listed), ...SAFEGUARDS])(
  'the edit for "$bug" still fits the source',
  (listed) => {
    const mutant = mutantOf(listed);
    const source = readFileSync(mutant.file, 'utf8');
    expect(applyMutant(source, mutant)).toBe(source.replace(listed.right, listed.wrong));
  },
);

test.each(LISTED_BUGS.filter((listed) => 'variant' in listed))('$system has the variant $variant', (listed) => {
  expect(systemNamed(listed.system).variants.map(({ name }) => name)).toContain(listed.variant);
});

test.each([
  ['results.md', LISTED_BUGS],
  ['safeguards.md', SAFEGUARDS],
])('%s has a row for each of its bugs', (name, bugs) => {
  const page = readFileSync(`scripts/mutation/listed-bugs/${name}`, 'utf8');
  expect(bugs.map(titleOf).filter((title) => !page.includes(`| ${title} `))).toEqual([]);
});

describe('the tally of listed bugs', () => {
  const attempt = (
    detections: number,
    runs: number,
    more: { invisible?: string; blackBox?: string } = {},
  ): Attempt => ({
    listed: { system: 's', bug: 'm', variant: 'v', ...more },
    runs,
    detections: Array.from({ length: detections }, () => ({
      outcome: more.blackBox === undefined ? 'white-box' : 'black-box',
    })),
  });

  test('omits bugs that clients cannot observe, unless they were detected', () => {
    const masked = { invisible: 'masked' };
    expect(
      tallyOf(
        [attempt(40, 100, { blackBox: 'g' }), attempt(14, 200), attempt(1, 100, masked), attempt(0, 300, masked)],
        300,
      ),
    ).toEqual({
      text: expect.stringMatching(
        /3 of these 4 bugs; 3 are detected .* 1 by a black-box .* in 7 of 100 runs, and 1 in fewer/s,
      ),
      isMet: true,
    });
  });

  test('misses its goal if a visible bug is undetected', () => {
    expect(tallyOf([attempt(9, 100), attempt(0, 300)], 300).isMet).toBe(false);
  });
});

describe('the runner', () => {
  const file = 'src/models/parts/durable-log.ts';
  const mutants = injectMutants(file, readFileSync(file, 'utf8'));
  const requests = [1, 2, 3].map((seed): PlanRequest => {
    return {
      system: 'schemaless',
      variant: null,
      seed,
      preset: 'chaos-monkey',
      outsideFaultModel: null,
      operations: 60,
    };
  });

  test('a log that is never synced breaks a guarantee, and without the bug none is broken', async () => {
    const skipped = mutants.find(({ bug }) => bug === '`yield* this.host.sync(this.name)` is skipped');
    expect(skipped).toBeDefined();
    const runAll = async (runner: Runner): Promise<readonly string[]> => {
      const outcomes: string[] = [];
      for (const request of requests) outcomes.push((await runner.run(request)).outcome);
      return outcomes;
    };
    expect(await withRunner(inject(skipped!), runAll)).toContainEqual(expect.stringMatching(/-box$/));
    expect(await withRunner(undefined, runAll)).toEqual(['survived', 'survived', 'survived']);
  });
});
