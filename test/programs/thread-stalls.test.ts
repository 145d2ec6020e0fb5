import { execFileSync } from 'node:child_process';
import { beforeEach, expect, test } from 'vitest';
import { type FaultInterval, pairFaults } from '../../src/history/fault-intervals.ts';
import type { Fault } from '../../src/nemesis/faults/catalogue.ts';
import { Nemesis } from '../../src/nemesis/nemesis.ts';
import { command } from '../../src/services/definition/nodes/command.ts';
import { requireHosts } from '../helpers/programs.ts';
import { writeProject } from '../helpers/project.ts';
import { during } from '../helpers/service-run.ts';
import { runHosts } from '../helpers/supervised-hosts.ts';

/** A worker checks a file and prints the time every 10 ms. The main thread only prints, unless it has an argument. */
const PROGRAM = String.raw`
#define _GNU_SOURCE
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#define FUNCTION __attribute__((noinline)) static
static volatile int is_checking;
FUNCTION void print_time(const char *who) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  dprintf(1, "%s %ld\n", who, now.tv_sec * 1000000 + now.tv_nsec / 1000);
}
FUNCTION void check_file(void) { is_checking = 1; access("/", R_OK); is_checking = 0; }
FUNCTION void *work(void *unused) {
  pthread_setname_np(pthread_self(), "worker");
  for (;; usleep(10000)) { check_file(); print_time("worker"); }
}
int main(int argc, char **argv) {
  pthread_t thread;
  pthread_create(&thread, NULL, work, NULL);
  for (;; usleep(10000)) {
    if (argc > 1 && argv[1][0] == 'e' && is_checking && !usleep(100000) && is_checking) exit(0);
    if (argc > 1 && argv[1][0] == 's') while (is_checking) continue;
    print_time("main");
  }
}`;

interface Stall {
  readonly call: string;
  readonly site: string;
  readonly micros: number;
  readonly callers: readonly string[];
}

const STALL = { kind: 'stalled-thread', targets: ['app'] } as const;
/** Every third turn includes the sites that timers lead to, and every second one the clock. */
const WINDOW: Fault = { ...STALL, ...during(1_000, 5_000), micros: 500_000, turn: 6 };

let folder: string;

beforeEach((context) => {
  requireHosts(context);
  folder = writeProject({ 'app.c': PROGRAM });
  execFileSync('cc', ['-O2', '-fomit-frame-pointer', '-pthread', '-o', 'app', 'app.c'], { cwd: folder });
});

async function run(faults: readonly Fault[], { mode = [] as string[], isInterrupted = false, seconds = 0 } = {}) {
  let nemesis: Nemesis;
  const { output, simulation } = await runHosts(
    { app: command(['./app', ...mode]) },
    {
      folder,
      isInterrupted,
      script(simulated, until) {
        nemesis = new Nemesis(simulated, faults);
        until(seconds);
      },
    },
  );
  const entries = simulation.recorder.operations.filter(({ process }) => process === 'nemesis');
  const stalls = pairFaults(entries, Infinity).filter(({ kind }) => kind === 'stalled-thread');
  return { lines: output['app']!, stalls, misses: nemesis!.misses() };
}

const stallOf = ({ value }: FaultInterval): Stall => value as Stall;
const microsOf = ({ fromNanos, toNanos }: FaultInterval): number => (toNanos - fromNanos) / 1_000;

/** A fault that stalls the worker once, before it checks the file. */
async function atCheck(micros: number): Promise<Fault> {
  const { site } = (await run([WINDOW])).stalls.map(stallOf).find(({ call }) => call === 'access')!;
  return { ...STALL, ...during(1_000, 2_000), micros, site };
}

function longestGap(lines: readonly string[], who: string): number {
  const times = lines.filter((line) => line.startsWith(who)).map((line) => Number(line.split(' ')[1]));
  return Math.max(...times.slice(1).map((time, i) => time - times[i]!));
}

test('a window stalls at each call and clock reading, and finds callers without frame pointers', async () => {
  const { stalls, misses } = await run([WINDOW]);
  const places = stalls.map(stallOf).map(({ call, callers }) => [call, ...callers.slice(0, 2)].join(' '));
  expect(places).toEqual(
    expect.arrayContaining([
      'access check_file work',
      'clock print_time work',
      'clock print_time main',
      'write print_time main',
      'clock_nanosleep work',
    ]),
  );
  expect(stalls.map(microsOf)).toEqual(stalls.map((stall) => stallOf(stall).micros));
  expect(misses).toEqual([]);
});

test('a stall at a site holds one thread for its whole length, while the other runs on', async () => {
  const { lines, stalls } = await run([await atCheck(3_000_000)]);
  expect(stalls).toMatchObject([{ value: { threadName: 'worker', function: 'check_file' } }]);
  expect(longestGap(lines, 'worker')).toBeGreaterThan(3_000_000);
  expect(longestGap(lines, 'main')).toBeLessThan(20_000);
});

test('naming the site of each stall does not change the run, and neither do interruptions', async () => {
  const { lines, stalls } = await run([WINDOW]);
  const named = stalls.map((stall, id): Fault => {
    const { site, micros } = stallOf(stall);
    return { ...STALL, id, atMicros: stall.fromNanos / 1_000 - 1, durationMicros: micros, micros, site };
  });
  expect((await run(named)).lines).toEqual(lines);
  expect((await run([WINDOW], { isInterrupted: true })).lines).toEqual(lines);
});

test('a window that finds only housekeeping changes nothing, and is a miss', async () => {
  const { lines, stalls, misses } = await run([{ ...WINDOW, catchMicros: 100_000 }]);
  expect(stalls).toEqual([]);
  expect(misses).toMatchObject([{ fault: WINDOW.id, reason: expect.stringContaining('no thread') }]);
  expect(lines).toEqual((await run([])).lines);
});

test('a crash ends a window and its stalls', async () => {
  const crash: Fault = { kind: 'crash', ...during(2_000, 2_100, 2), targets: ['app'] };
  const { stalls } = await run([{ ...WINDOW, micros: 400_000_000 }, crash]);
  expect(Math.max(...stalls.map(({ toNanos }) => toNanos))).toBe(2e9);
});

test('a stall ends with its process', async () => {
  const { stalls } = await run([await atCheck(3_000_000)], { mode: ['exit'] });
  expect(microsOf(stalls[0]!)).toBeLessThan(200_000);
});

test('a thread may spin for as long as a stall lasts', async () => {
  const { lines } = await run([await atCheck(30_000_000)], { mode: ['spin'], seconds: 22 });
  expect(longestGap(lines, 'main')).toBeGreaterThan(30_000_000);
});
