import { readdirSync, rmSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { cachedByFiles } from '../../../../src/services/runs/traced-cache.ts';
import { writeProject } from '../../../helpers/project.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

let folder: string;
let cache: string;
let computations: number;

beforeEach(() => {
  [folder, cache, computations] = [writeProject({ read: 'a', unread: 'a', 'listed/1': 'a' }), temporaryFolder(), 0];
  vi.stubEnv('XDG_CACHE_HOME', cache);
  // The files must be older than the computation.
  vi.setSystemTime(Date.now() + 3_600_000);
  return () => void vi.useRealTimers().unstubAllEnvs();
});

const compute = (key = 'key'): number =>
  cachedByFiles(['name'], [key], (onPath) => {
    for (const name of ['.', 'read', 'missing', 'listed']) onPath(join(folder, name), name === 'listed');
    return ++computations;
  });

test.each([
  ['read', 2],
  ['missing', 2],
  ['listed/2', 2],
  ['listed/1', 1],
  ['listed/reports/index.html', 1],
  ['listed/reports/models.py', 2],
  ['unread', 1],
  ['new', 1],
])('after a write to the path %s, there have been %i computations', (path, count) => {
  compute();
  writeProject({ [path]: 'longer' }, folder);
  expect([compute(), compute()]).toEqual([count, count]);
});

test('a change counts even if it keeps the size and the modification time', () => {
  const path = join(folder, 'read');
  utimesSync(path, 1, 1);
  const { ctimeMs } = statSync(path);
  compute();
  while (statSync(path).ctimeMs === ctimeMs) writeFileSync(path, 'b');
  utimesSync(path, 1, 1);
  expect(compute()).toBe(2);
});

test('another key, a removed file and a damaged entry are computed again', () => {
  expect([compute('other'), compute()]).toEqual([1, 2]);
  rmSync(join(folder, 'read'));
  expect(compute()).toBe(3);
  const entries = join(cache, 'capcheck/prepared');
  truncateSync(join(entries, readdirSync(entries)[0]!), 80);
  expect(compute()).toBe(4);
});

test('a result is not kept if a file has changed since its computation began', () => {
  vi.setSystemTime(statSync(join(folder, 'read')).ctimeMs - 1);
  expect([compute(), compute()]).toEqual([1, 2]);
});

test('a result is not reused if a file was removed after the computation had read it', () => {
  cachedByFiles(['name'], ['key'], (onPath) => {
    onPath(join(folder, 'read'), false);
    rmSync(join(folder, 'read'));
    return ++computations;
  });
  expect(compute()).toBe(2);
});
