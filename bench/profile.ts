import { readFileSync } from 'node:fs';
import type { Profiler, Runtime } from 'node:inspector';
import { fileURLToPath } from 'node:url';

/** The parts of a run, by the files of their code. The first one that matches counts. */
const PARTS: readonly (readonly [name: string, files: RegExp])[] = [
  ['freezing', /^simulation\/plain-data/],
  ['history, digest, hashes', /^simulation\/(recorder|digest|hash)/],
  ['queue and event loop', /^simulation\/(kernel|event-|queued-)/],
  ['network and disks', /^simulation\/(network|dis|link|keyed|request)/],
  ['tasks and waits', /^simulation\//],
  ['models and clients', /^(models|workloads)\//],
  ['nemesis', /^nemesis\//],
  ['judging', /^(checkers|claims|history)\//],
];
const COLLECTOR = 'garbage collector';
const REST = 'start, results';
export const PART_NAMES: readonly string[] = [...PARTS.map(([name]) => name), COLLECTOR, REST];

const bundles = new Map<string, readonly string[]>();

/** The source file of a function, below `src`. A bundle names each file in a comment before its code. */
function sourceOf({ url, lineNumber }: Runtime.CallFrame): string {
  if (!url.includes('/dist/bundle/')) return url.split('/dist/').at(-1)!;
  if (!bundles.has(url)) bundles.set(url, readFileSync(fileURLToPath(url), 'utf8').split('\n'));
  const heading = bundles.get(url)!.findLast((line, at) => at <= lineNumber && line.startsWith('// src/'));
  return heading?.slice('// src/'.length) ?? '';
}

/**
 * Milliseconds of the main thread by part, from a file of `node --cpu-prof`. Libraries and built-in functions count for
 * their caller, and so does some code that V8 has inlined.
 */
export function millisByPart(file: string): ReadonlyMap<string, number> {
  const { nodes, samples = [], startTime, endTime } = JSON.parse(readFileSync(file, 'utf8')) as Profiler.Profile;
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const sampleMillis = (endTime - startTime) / 1000 / samples.length;
  const millis = new Map<string, number>();
  const visit = ({ callFrame, hitCount = 0, children = [] }: Profiler.ProfileNode, caller: string): void => {
    const source = sourceOf(callFrame);
    const own =
      callFrame.functionName === `(${COLLECTOR})` ? COLLECTOR : PARTS.find(([, files]) => files.test(source))?.[0];
    const part = own ?? caller;
    millis.set(part, (millis.get(part) ?? 0) + hitCount * sampleMillis);
    for (const child of children) visit(byId.get(child)!, part);
  };
  visit(nodes[0]!, REST);
  return millis;
}
