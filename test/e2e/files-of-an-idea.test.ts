// An idea that runs through many files is hard to follow. V8's coverage of the built modules says through which it runs.
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const DIST = new URL('../../dist/', import.meta.url);

/** Files with a function that runs in `idea`, but not in `without`. Both are code in which the exports of `modules` are `it`. */
function filesOf(modules: readonly string[], idea: string, without = ''): readonly string[] {
  const program = `
    const session = new (await import('node:inspector/promises')).Session();
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    const it = {};
    for (const url of ${JSON.stringify(modules.map((name) => new URL(`${name}.js`, DIST)))}) Object.assign(it, await import(url));
    const ran = async () => (await session.post('Profiler.takePreciseCoverage')).result.flatMap(({ url, functions }) =>
      functions.filter(({ ranges }) => ranges[0].count > 0).map(({ ranges }) => url + ' ' + ranges[0].startOffset));
    await ran();
    ${without};
    const anyway = new Set(await ran());
    ${idea};
    for (const place of await ran()) if (!anyway.has(place)) console.log(place.split(' ')[0]);`;
  const urls = execFileSync(process.execPath, ['--input-type=module'], { input: program, encoding: 'utf8' }).split(
    '\n',
  );
  return [...new Set(urls)].filter((url) => url.startsWith(DIST.href)).map((url) => url.slice(DIST.href.length));
}

test.each([
  ['holds', 1, 8],
  ['violated', null, 15],
])('a register is found to be "%s" in few files of checkers', (_, read, most) => {
  const operations = [
    { type: 'invoke', f: 'write', value: 1 },
    { type: 'ok', f: 'write', value: 1 },
    { type: 'invoke', f: 'read', value: null },
    { type: 'ok', f: 'read', value: read },
  ].map((operation, index) => ({ ...operation, index, time: index, process: 0 }));
  const files = filesOf(
    ['checkers/linearizability/check-linearizability', 'history/history'],
    `it.checkLinearizability(new it.History(${JSON.stringify(operations)}), { spec: 'register' })`,
  ).filter((file) => file.startsWith('checkers/'));
  expect(files).toContain('checkers/linearizability/fast/register.js');
  expect(files.length, files.join('\n')).toBeLessThanOrEqual(most);
});

test('a partition, unlike another fault, is drawn, begun and healed in few files', () => {
  const run = (preset: string): string => `{
    const system = { ...it.EVCACHE, build(simulation, { topology }) {
      for (const server of topology.servers) simulation.addNode(server.name, server, 'server', () => ({}));
    } };
    it.simulate(it.drawPlan({ system: 'evcache', variant: null, seed: 1, preset: '${preset}', pastContract: null, operations: 1 }), { system });
  }`;
  const files = filesOf(
    ['search/simulate', 'search/draw-plan', 'models/evcache/evcache'],
    run('split-brain'),
    run('chaos-kong'),
  );
  expect(files).toContain('nemesis/faults/partition.js');
  expect(files.length, files.join('\n')).toBeLessThanOrEqual(5);
});
