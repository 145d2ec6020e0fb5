import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Random } from '../../../src/workloads/random.ts';
import { BUILT_MAIN, type BuiltProcess, startBuilt } from './built-process.ts';
import { startRedis, startRelay } from './redis-server.ts';

export interface Disturbances {
  kills: number;
  fullDisks: number;
  cuts: number;
}

/** A campaign to disturb repeatedly. */
export interface Ordeal {
  readonly args: readonly string[];
  readonly cwd: string;
  readonly random: Random;
}

/** The result of disturbing it. */
export interface Survival {
  /** For each disturbance, the number of results that its shard had then. */
  readonly hits: Readonly<Record<keyof Disturbances, readonly number[]>>;
  /** The folder with the merged results of each campaign. */
  readonly merged: readonly string[];
}

interface Shard extends Ordeal {
  readonly file: string;
}

type Hit = readonly [kind: keyof Disturbances, results: number];

const POLL_MILLIS = 25;
const MAX_IDLE_ROUNDS = 5;

/**
 * Runs a campaign with a local shard, which is killed, runs out of space and is resumed, and for cuts a second one over
 * Redis; then merges them. A disturbance counts only if its shard was running and had runs left. Starts further
 * campaigns until all disturbances have been applied.
 */
export async function survive(ordeal: Ordeal, planned: Readonly<Disturbances>): Promise<Survival> {
  const due = { ...planned };
  const hits: Record<keyof Disturbances, number[]> = { kills: [], fullDisks: [], cuts: [] };
  const merged: string[] = [];
  for (let idle = 0; due.kills + due.fullDisks + due.cuts > 0; idle++) {
    if (idle > MAX_IDLE_ROUNDS) throw new Error('the campaign is too short to be disturbed');
    const folder = join(ordeal.cwd, `round-${merged.length}`);
    const ways = due.cuts > 0 ? [runLocally, runOverRedis] : [runLocally];
    const files: string[] = [];
    for (const [i, run] of ways.entries()) {
      const out = `${folder}-shard-${i + 1}`;
      const file = join(out, 'campaign.jsonl');
      const args = ['campaign', ...ordeal.args, '--shard', `${i + 1}/${ways.length}`, '--resume', '--out', out];
      for (const [kind, results] of await run({ ...ordeal, args, file }, { ...due })) {
        if (results === countResults(file)) continue;
        hits[kind].push(results);
        due[kind]--;
        idle = 0;
      }
      files.push(file);
    }
    await expectVerdict(startBuilt(['merge', ...files, '--out', folder], ordeal.cwd));
    merged.push(folder);
  }
  return { hits, merged };
}

async function runLocally(shard: Shard, due: Disturbances): Promise<readonly Hit[]> {
  const hits: Hit[] = [];
  while (due.kills + due.fullDisks > 0) {
    const kind = shard.random.below(due.kills + due.fullDisks) < due.kills ? 'kills' : 'fullDisks';
    if (!(kind === 'kills' ? await kill(shard) : fillDisk(shard))) break;
    hits.push([kind, countResults(shard.file)]);
    due[kind]--;
  }
  await expectVerdict(startBuilt(shard.args, shard.cwd));
  return hits;
}

/** Kills the campaign while it opens its results, or after it has added some. Returns false if it exited first. */
async function kill({ args, cwd, file, random }: Shard): Promise<boolean> {
  const enough = countResults(file) + random.below(4);
  const campaign = startBuilt(args, cwd);
  const hasLock = (): boolean => textOf(`${file}.lock`).includes(`"pid":${campaign.child.pid},`);
  await until(campaign, () => hasLock() && countResults(file) >= enough);
  await wait(random.below(50));
  campaign.child.kill('SIGKILL');
  if ((await campaign.ended) === null) return true;
  await expectVerdict(campaign);
  return false;
}

/**
 * A limit on the size of files needs no privileges, and acts like a full disk: one write is cut short, and the next one
 * fails. Returns false if all results fit.
 */
function fillDisk({ args, cwd, file, random }: Shard): boolean {
  const blocks = Math.ceil((existsSync(file) ? statSync(file).size : 0) / 512) + random.between(2, 16);
  const limited = ['--posix', '-c', `ulimit -f ${blocks}; exec "$0" "$@"`, process.execPath, BUILT_MAIN, ...args];
  const { status, stderr } = spawnSync('bash', limited, { cwd, encoding: 'utf8' });
  const isFull = status === 254 && stderr.includes('cannot write');
  if (!isFull && !isVerdict(status)) throw new Error(`on a full disk, the campaign ended with ${status}: ${stderr}`);
  return isFull;
}

/** Nothing is restarted here: the campaign and the worker must recover from each cut by themselves. */
async function runOverRedis({ args, cwd, file, random }: Shard, due: Disturbances): Promise<readonly Hit[]> {
  const redis = await startRedis(cwd);
  const relay = await startRelay(redis.url);
  const worker = startBuilt(['worker', '--queue', relay.url, '--workers', '1'], cwd);
  const campaign = startBuilt([...args, '--queue', relay.url], cwd);
  void worker.ended.then(() => campaign.child.kill('SIGKILL'));
  const hits: Hit[] = [];
  try {
    while (hits.length < due.cuts) {
      const before = countResults(file);
      await until(campaign, () => countResults(file) > before);
      const cut = relay.cutAfter(random.below(8)).then(() => true);
      if (!(await Promise.race([cut, campaign.ended.then(() => false)]))) break;
      hits.push(['cuts', countResults(file)]);
    }
    await expectVerdict(campaign, worker);
    return hits;
  } finally {
    worker.child.kill('SIGKILL');
    relay.stop();
    redis.stop();
  }
}

/** Waits for a condition, or for the end of the process. */
async function until({ child }: BuiltProcess, isMet: () => boolean): Promise<void> {
  while (child.exitCode === null && child.signalCode === null && !isMet()) await wait(POLL_MILLIS);
}

function isVerdict(code: number | null): boolean {
  return code !== null && code <= 2;
}

/** Waits for a command, which must exit with a verdict's code. */
export async function expectVerdict({ ended, err }: BuiltProcess, worker?: BuiltProcess): Promise<void> {
  const code = await ended;
  if (!isVerdict(code)) throw new Error(`the command ended with ${code}: ${err()}${worker?.err() ?? ''}`);
}

/** Counts complete lines, excluding the header. */
function countResults(file: string): number {
  return Math.max(0, textOf(file).split('\n').length - 2);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
