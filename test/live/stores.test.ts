import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { LiveResult, LiveRunResult } from '../../src/live-search/live-result.ts';
import { missingFor, unsupportedFaults } from '../../src/live/doctor.ts';
import { plannedKindOf } from '../../src/live/fault-kinds.ts';
import { loadLiveTests } from '../../src/live/live-test.ts';
import { NOBODY, whyNoNamespaces } from '../../src/live/machine.ts';
import { storeFile } from '../../src/live/stores/catalogue.ts';
import { type ShortFault, STORE_CASES, type StoreCase } from '../helpers/live/store-cases.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

// The runs mostly wait.
vi.setConfig({ maxConcurrency: 3 });

const GAP_SECONDS = 2;

/**
 * On a busy machine an election can outlast a short fault, clients may not tell a fault from the load, and they may time
 * out during the warm-up. Such a run shows nothing, so it is repeated with its times multiplied by the next factor.
 */
const STRETCHES = [1, 2, 3, 5];

/** Writes the scenario of these faults, and returns the flags that run it. */
function flagsOf(faults: readonly ShortFault[], stretch: number, cwd: string): readonly string[] {
  // Anomalies of isolation need no faults.
  if (faults.length === 0) return ['--faults', 'none', '--time', `${GAP_SECONDS * stretch}s`];
  let end = 0;
  const steps = faults.map(([fault, seconds, host]) => {
    const at = end + GAP_SECONDS * stretch;
    end = at + seconds * stretch;
    const target = host === undefined ? 'primaries' : { servers: [host] };
    return { at: `${at}s`, for: `${end - at}s`, fault: plannedKindOf(fault), target };
  });
  const scenario = { format: 'capcheck-scenario/1', name: 'short', description: 'one fault at a time', steps };
  writeFileSync(join(cwd, 'short.json'), JSON.stringify(scenario));
  return ['--scenario', 'short.json', '--time', `${end + stretch}s`];
}

async function whyNot({ store, setting, faults }: StoreCase): Promise<string | undefined> {
  if (whyNoNamespaces() !== undefined) return `network namespaces are not available: ${whyNoNamespaces()}`;
  const live = (await loadLiveTests(storeFile(store))).find((one) => one.setting === setting)!;
  const missing = missingFor(live);
  if (missing.length > 0) return `${store} requires ${missing.join(', ')}`;
  for (const [kind, reason] of unsupportedFaults(live, false))
    if (faults.some(([fault]) => fault === kind)) return `cannot inject ${kind}: ${reason}`;
  if (
    setting === 'sync-always' &&
    /v2\.\d\./.test(spawnSync('nats-server', ['--version'], { encoding: 'utf8' }).stdout)
  )
    return 'it requires nats-server 2.10 or later';
  return undefined;
}

function isConclusive({ guarantees }: LiveRunResult, { violates }: StoreCase): boolean {
  if (violates === undefined) return guarantees.every((one) => one.verdict.verdict === 'holds');
  const found = guarantees.find(({ name }) => name === violates[0])?.verdict;
  return found?.verdict === 'violated' && found.anomalies.some(({ kind }) => violates[1].test(kind));
}

test.concurrent.for(STORE_CASES)('$store $setting has its documented verdict', async (known, context) => {
  const reason = await whyNot(known);
  context.skip(reason !== undefined, reason);
  const cwd = temporaryFolder(context.onTestFinished);
  chmodSync(cwd, 0o777);
  const user = known.asNobody === true && process.getuid?.() === 0 && { uid: NOBODY };
  const outputs: string[] = [];
  for (const stretch of STRETCHES) {
    const args = ['live', known.store, '--setting', known.setting, '--json', ...flagsOf(known.faults, stretch, cwd)];
    const { out, err } = await runBuiltCli(args, { cwd, signal: context.signal, ...user });
    expect(out, err).not.toBe('');
    const run = (JSON.parse(out) as LiveResult).runs[0]!;
    const verdicts = run.guarantees.map(({ name, verdict }) => `${name}: ${JSON.stringify(verdict).slice(0, 800)}`);
    outputs.push([err, JSON.stringify(run.ending), ...verdicts, JSON.stringify(run.errors)].join('\n'));
    expect(['completed', 'failed-to-start'], outputs.at(-1)).toContain(run.ending.type);
    if (known.violates === undefined) expect(run.verdict, outputs.at(-1)).not.toBe('violated');
    if (run.ending.type === 'completed' && isConclusive(run, known)) return;
  }
  expect.fail(`no run was conclusive:\n${outputs.join('\n\n')}`);
});
