import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach } from 'vitest';
import type { Operation } from '../../src/history/operation.generated.ts';
import type { Step } from '../../src/nemesis/scenario.generated.ts';
import { whyNoHosts } from '../../src/services/hosts/linux/availability.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { runBuiltCli } from './run-built-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

export function requireProgram(name: string): void {
  beforeEach(({ skip }) => {
    const reason = whyNoHosts() ?? (hasProgram(name) ? undefined : `${name} is not installed`);
    skip(reason !== undefined, reason);
  });
}

interface ScriptedRun {
  readonly code: number | null;
  readonly history: readonly Operation[];
  readonly text: string;
  readonly page: string;
  readonly entry: (f: string) => Operation;
  readonly results: readonly unknown[];
}

/** Runs one seed with a script of faults. */
export async function runScript(file: string, variant: string, ...steps: Step[]): Promise<ScriptedRun> {
  const cwd = temporaryFolder();
  const scenario = { format: 'capcheck-scenario/1', name: 'script', description: 'a script', steps };
  writeFileSync(join(cwd, 'script.json'), JSON.stringify(scenario));
  const faults = steps.length === 0 ? ['--faults', 'none'] : ['--scenario', 'script.json'];
  const args = [
    'run',
    '--no-shrink',
    file,
    '--variant',
    variant,
    '--seed',
    '1',
    '--time-limit',
    '6s',
    '--save',
    ...faults,
  ];
  const { code, out, err } = await runBuiltCli(args, { cwd });
  const read = (suffix: string): string => {
    const name = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).find((one) => one.endsWith(suffix));
    return name === undefined ? '' : readFileSync(join(cwd, name), 'utf8');
  };
  const history = (read('history.jsonl').match(/.+/g) ?? []).map((line) => JSON.parse(line) as Operation);
  return {
    code,
    history,
    text: out + err,
    page: read('.html'),
    entry: (f: string) => history.find((one) => one.f === f)!,
    results: history.filter(({ type }) => type === 'ok').map(({ value }) => value),
  };
}
