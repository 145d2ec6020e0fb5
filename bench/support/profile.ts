import { readFileSync } from 'node:fs';
import type { Profiler, Runtime } from 'node:inspector';
import { SourceMap, type SourceMapPayload } from 'node:module';

/** The parts of a run, by the files of their code. The first one that matches counts. */
const PARTS: readonly (readonly [name: string, files: RegExp])[] = [
  ['freezing', /^simulation\/plain-data/],
  ['history, digest, hashes', /^simulation\/(recorder|digest|hash)/],
  ['queue and event loop', /^simulation\/(kernel|event-|queued-)/],
  ['network and disks', /^simulation\/(network|dis|link|keyed|request)/],
  ['tasks and waits', /^simulation\//],
  ['models and clients', /^(models|workloads)\//],
  ['nemesis', /^nemesis\//],
  ['checking', /^(checkers|claims|history)\//],
];
const COLLECTOR = 'garbage collector';
const REST = 'start, results';
export const PART_NAMES: readonly string[] = [...PARTS.map(([name]) => name), COLLECTOR, REST];

const sourceMaps = new Map<string, SourceMap>();

/** The source file of a function, below `src`; empty for other code. */
function sourceOf({ url, lineNumber, columnNumber }: Runtime.CallFrame): string {
  if (!url.includes('/dist/') || url.includes('/node_modules/')) return '';
  if (!sourceMaps.has(url))
    sourceMaps.set(url, new SourceMap(JSON.parse(readFileSync(new URL(`${url}.map`), 'utf8')) as SourceMapPayload));
  const entry = sourceMaps.get(url)!.findEntry(lineNumber, columnNumber);
  return 'originalSource' in entry ? entry.originalSource.split('src/').at(-1)! : '';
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
