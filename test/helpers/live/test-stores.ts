import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext, vi } from 'vitest';
import type { ClaimResult } from '../../../src/checkers/core/claims/claim-result.ts';
import type { RunDocument } from '../../../src/report/reporters/json.ts';
import { readCaseFile } from '../../../src/search/cases/case-file.ts';
import { readSavedRun } from '../../../src/search/cases/saved-run.ts';
import { asServiceTest, loadTests } from '../../../src/services/definition/tests/load-test.ts';
import type { Test } from '../../../src/services/definition/tests/test.ts';
import { missingFor, whyNotLive } from '../../../src/services/live/doctor.ts';
import { liveSystem } from '../../../src/services/live/live-system.ts';
import { storeFile } from '../../../src/services/stores/catalogue.ts';
import { NOBODY, whyNoNamespaces } from '../../../src/services/support/machine.ts';
import { runBuiltCli } from '../run-built-cli.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import type { ShortFault, StoreCase } from './store-cases.ts';

const GAP_SECONDS = 2;

/** Multiplies the times that suffice on an idle machine. On a busy one, an election could outlast its fault. */
const MARGIN = 3;

/** Writes the scenario of these faults, and returns the flags that run it. */
function flagsOf(faults: readonly ShortFault[], cwd: string): readonly string[] {
  // Anomalies of isolation need no faults.
  if (faults.length === 0) return ['--faults', 'none', '--time-limit', `${GAP_SECONDS * MARGIN}s`];
  let end = 0;
  const steps = faults.map(([fault, seconds, host]) => {
    const at = end + GAP_SECONDS * MARGIN;
    end = at + seconds * MARGIN;
    const target = host === undefined ? 'primaries' : { servers: [host] };
    return { at: `${at}s`, for: `${end - at}s`, fault, target };
  });
  const scenario = { format: 'capcheck-scenario/1', name: 'short', description: 'one fault at a time', steps };
  writeFileSync(join(cwd, 'short.json'), JSON.stringify(scenario));
  return ['--scenario', 'short.json', '--time-limit', `${end + MARGIN}s`];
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

/** Declares a test for each case. */
export function testStores(cases: readonly StoreCase[]): void {
  // The runs mostly wait.
  vi.setConfig({ maxConcurrency: 3 });
  test.concurrent.for(cases)('$store $variant has its documented verdict', expectVerdict);
}

async function expectVerdict(known: StoreCase, context: TestContext): Promise<void> {
  const live = asServiceTest((await loadTests(storeFile(known.store))).get(known.variant)!);
  const reason = whyNot(live, known);
  context.skip(reason !== undefined, reason);
  const cwd = temporaryFolder(context.onTestFinished);
  chmodSync(cwd, 0o777);
  const user = known.asNobody === true && process.getuid?.() === 0 && { uid: NOBODY };
  const args = ['live', known.store, '--variant', known.variant, '--json', ...flagsOf(known.faults, cwd)];
  const { out, err } = await runBuiltCli(args, { cwd, signal: context.signal, ...user });
  expect(out, err).not.toBe('');
  // The document has only some of the anomalies.
  const caseFile = join(cwd, (JSON.parse(out) as RunDocument).lastRun!.directory, 'case.json');
  const { run, result } = await readSavedRun(liveSystem(live), caseFile, readCaseFile(caseFile).plan);
  const { guarantees, clientErrors } = result.claimResult;
  const verdicts = guarantees.map((one) => `${one.name}: ${JSON.stringify(one.verdict).slice(0, 800)}`);
  const output = [err, JSON.stringify(run.ending), ...verdicts, JSON.stringify(clientErrors)].join('\n');
  expect(run.ending, output).toBeUndefined();
  expect(isConclusive(result.claimResult, known), output).toBe(true);
}
