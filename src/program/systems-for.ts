// The module that `moduleOf` names.
import type { System } from '../system/system.ts';
import type { BinTest } from './bin-test.ts';
import { openProgram } from './open-program.ts';
import { flagOf } from './options.ts';
import { programSystem } from './program-system.ts';
import { workloadOf } from './workload-of.ts';

export function systemsFor(query: URLSearchParams): readonly System[] {
  const { name, program, directory, options } = JSON.parse(query.get('test')!) as BinTest;
  const workload = workloadOf(options, flagOf);
  const opened = openProgram(program, directory, options.engine);
  return [programSystem({ name, options, workload, programs: [{ ...opened, role: 'program', nodes: options.nodes }] })];
}
