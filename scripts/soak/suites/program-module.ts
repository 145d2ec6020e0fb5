import { type Program, runNatively, runSimulated } from '../../../test/helpers/linux-both-ways.ts';
import type { Result, Results, TestModule } from './suite.ts';

/** A program that runs tests one at a time, and prints the start and the result of each. */
interface TestProgram {
  readonly version: string;
  list(): readonly string[];
  programFor(tests: readonly string[]): Program;
  /** `last` is the test that was started last. */
  parse(output: string): { readonly results: Results; readonly last: string | undefined };
}

const SHOWN_OUTPUT = 2_000;

/** After a test that hangs or ends the program, the program starts again with the remaining ones. */
export function programModule(program: TestProgram): TestModule {
  const runAll = async (run: typeof runNatively, tests: readonly string[]): Promise<Results> => {
    const all = new Map<string, Result>();
    for (let left = tests; left.length > 0; left = left.filter((test) => !all.has(test))) {
      const { output, end } = await run(program.programFor(left));
      const { results, last } = program.parse(output);
      for (const test of last !== undefined && left.includes(last) ? [last] : left)
        all.set(test, { state: 'fail', details: `${output.slice(-SHOWN_OUTPUT)}\n${end}` });
      for (const [test, result] of results) if (left.includes(test)) all.set(test, result);
    }
    return all;
  };
  return {
    version: program.version,
    runNatively: () => runAll(runNatively, program.list()),
    runSimulated: (tests) => runAll(runSimulated, tests),
  };
}
