import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { ClaimResult } from '../../src/checkers/core/claims/claim-result.ts';
import { asServiceTest, loadTests } from '../../src/definition/tests/load-test.ts';
import type { Test } from '../../src/definition/tests/test-definition.ts';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { missingFor, whyNotLive } from '../../src/runners/live/doctor.ts';
import { liveSystem } from '../../src/runners/live/live-system.ts';
import { readCaseFile } from '../../src/search/cases/case-file.ts';
import { readSavedRun } from '../../src/search/cases/saved-run.ts';
import { storeFile } from '../../src/stores/catalogue.ts';
import { NOBODY, whyNoNamespaces } from '../../src/support/machine.ts';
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
  if (faults.length === 0) return ['--faults', 'none', '--time-limit', `${GAP_SECONDS * stretch}s`];
  let end = 0;
  const steps = faults.map(([fault, seconds, host]) => {
    const at = end + GAP_SECONDS * stretch;
    end = at + seconds * stretch;
    const target = host === undefined ? 'primaries' : { servers: [host] };
    return { at: `${at}s`, for: `${end - at}s`, fault, target };
  });
  const scenario = { format: 'capcheck-scenario/1', name: 'short', description: 'one fault at a time', steps };
  writeFileSync(join(cwd, 'short.json'), JSON.stringify(scenario));
  return ['--scenario', 'short.json', '--time-limit', `${end + stretch}s`];
}

function whyNot(live: Test, { store, variant, faults }: StoreCase): string | undefined {
  if (whyNoNamespaces() !== undefined) return `network namespaces are not available: ${whyNoNamespaces()}`;
  const missing = missingFor(live);
  if (missing.length > 0) return `${store} requires ${missing.join(', ')}`;
  for (const [kind] of faults) {
    const reason = whyNotLive(kind, live);
    if (reason !== undefined) return `cannot inject ${kind}: ${reason}`;
  }
  if (
    variant === 'sync-always' &&
    /v2\.\d\./.test(spawnSync('nats-server', ['--version'], { encoding: 'utf8' }).stdout)
  )
    return 'it requires nats-server 2.10 or later';
  return undefined;
}

function isConclusive({ guarantees }: ClaimResult, { violates }: StoreCase): boolean {
  if (violates === undefined) return guarantees.every((one) => one.verdict.verdict === 'holds');
  const found = guarantees.find(({ name }) => name === violates[0])?.verdict;
  return found?.verdict === 'violated' && found.anomalies.some(({ kind }) => violates[1].test(kind));
}

test.concurrent.for(STORE_CASES)('$store $variant has its documented verdict', async (known, context) => {
  const live = asServiceTest((await loadTests(storeFile(known.store))).get(known.variant)!);
  const reason = whyNot(live, known);
  context.skip(reason !== undefined, reason);
  const cwd = temporaryFolder(context.onTestFinished);
  chmodSync(cwd, 0o777);
  const user = known.asNobody === true && process.getuid?.() === 0 && { uid: NOBODY };
  const outputs: string[] = [];
  for (const stretch of STRETCHES) {
    const args = ['live', known.store, '--variant', known.variant, '--json', ...flagsOf(known.faults, stretch, cwd)];
    const { out, err } = await runBuiltCli(args, { cwd, signal: context.signal, ...user });
    expect(out, err).not.toBe('');
    // The document has only some of the anomalies.
    const caseFile = join(cwd, (JSON.parse(out) as RunDocument).lastRun!.directory, 'case.json');
    const { run, result } = await readSavedRun(liveSystem(live), caseFile, readCaseFile(caseFile).plan);
    const { verdict, guarantees, clientErrors } = result.claimResult;
    const verdicts = guarantees.map((one) => `${one.name}: ${JSON.stringify(one.verdict).slice(0, 800)}`);
    outputs.push([err, JSON.stringify(run.ending), ...verdicts, JSON.stringify(clientErrors)].join('\n'));
    if (known.violates === undefined) expect(verdict, outputs.at(-1)).not.toBe('violated');
    const hasWarmedUp = err.includes('clients run');
    if (!hasWarmedUp) continue;
    expect(run.ending, outputs.at(-1)).toBeUndefined();
    if (isConclusive(result.claimResult, known)) return;
  }
  expect.fail(`no run was conclusive:\n${outputs.join('\n\n')}`);
});
