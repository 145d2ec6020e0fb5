// Seeds per CPU second of three express services with ioredis and redlock, under the default faults and with a checker,
// against a prototype that runs the same service file without either. Both are measured after a warm-up. Needs a build.
// Run: npm run bench -- services PROTOTYPE_FOLDER [SEEDS]
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type * as Capcheck from '../src/api/unstable/search.ts';
import { cpuSeconds } from './support/measure.ts';

const [folder, count = '20'] = process.argv.slice(2);
if (folder === undefined) throw new Error('expected the folder of the prototype, with its packages installed');
process.env['PROTOTYPE'] = resolve(folder);
const seeds = Array.from({ length: Number(count) }, (_, i) => i + 1);

// The thread that runs services is a file of the build.
const { drawPlan, loadCatalog, simulatePlan } = (await import(
  pathToFileURL('dist/api/unstable/search.js').href
)) as typeof Capcheck;
const system = (await loadCatalog(['bench/services/three-shops.ts'])).systems[0]!;
// At the same time, so that other load on the machine slows both alike.
const prototype = promisify(execFile)(process.execPath, ['scenarios.mjs', 'lock', count], { cwd: folder });
const runAll = () => seeds.map((seed) => simulatePlan(system, drawPlan(system, { ...system.defaults, seed })).result);
runAll();
const { seconds, result: results } = cpuSeconds(runAll);
const ours = seeds.length / seconds;
const mean = (of: (result: (typeof results)[number]) => number): string =>
  (results.reduce((sum, result) => sum + of(result), 0) / results.length).toFixed(0);

const { stdout: line } = await prototype;
const [, millis, events] = /a seed: ([\d.]+) ms.*?(\d+) events/.exec(line) ?? [];
const theirs = 1000 / Number(millis);

const requests = mean(({ claimResult }) => claimResult.availabilityCost.operations);
console.log(`capcheck   ${ours.toFixed(2)} seeds/s, ${mean((run) => run.events)} events and ${requests} requests each`);
console.log(`prototype  ${theirs.toFixed(2)} seeds/s, ${events} events and 30 requests each`);
console.log(`ratio      ${(ours / theirs).toFixed(2)}`);
