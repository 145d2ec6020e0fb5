import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CDPSession, chromium, type Page } from 'playwright-core';
import { History } from '../../src/history/history.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { casePage } from '../../src/report/html/page-html.ts';
import type { FailureCase } from '../../src/report/html/report-view.ts';
import type { Topology } from '../../src/simulation/topology.ts';
import type { TracedRun } from '../../src/simulation/trace.ts';
import { drawPlan, simulatePlan, SYSTEMS } from '../../test/helpers/bundled.ts';

// Measures the time to generate and open the page of a large run, and to draw a frame while panning and zooming. Times
// are CPU times of this process, and of the page's main thread as reported by Chromium. One history names its clients,
// like a simulated run; the other has only processes, like Jepsen's, a thousand of which retire.
// Run: npm run bench -- report [OPERATIONS] [MESSAGES PER OPERATION]

const OPERATIONS = Number(process.argv[2] ?? 100_000);
const MESSAGES = Number(process.argv[3] ?? 2);
const CLIENTS = 20;
const FRAMES = 100;
const CHROMIUM = '/usr/bin/chromium';
const VIEWPORT = { width: 1440, height: 900 };

/** A synthetic register run with some operations of every outcome, combined with the faults of a real run. */
function largeCase(hasTopology: boolean): FailureCase {
  const request = {
    system: SYSTEMS[0]?.name ?? '',
    variant: null,
    preset: 'everything',
    outsideFaultModel: null,
  } as const;
  const plan = drawPlan({ ...request, seed: 1, operations: 50 });
  const { run, result } = simulatePlan(plan, { trace: true });
  const lines: Operation[] = [];
  const processes = Array.from({ length: CLIENTS }, (_, i) => i);
  let nanos = 0;
  for (let i = 0; i < OPERATIONS; i++) {
    const process = processes[i % CLIENTS] ?? 0;
    const key = `key-${(i * 7) % 50}`;
    const f = i % 3 === 0 ? 'write' : 'read';
    const type = i % 40 === 0 ? 'fail' : i % 97 === 0 ? 'info' : 'ok';
    const requested = f === 'write' ? [key, i] : [key, null];
    const answer = f === 'write' || type !== 'ok' ? requested : [key, i - 3];
    const error = type === 'ok' ? {} : { error: 'no quorum' };
    nanos += 150_000 + ((i * 7919) % 50_000);
    lines.push({ index: lines.length, time: nanos, process, type: 'invoke', f, value: requested });
    nanos += 20_000;
    lines.push({ index: lines.length, time: nanos, process, type, f, value: answer, ...error });
    // An unknown outcome retires its process.
    if (type === 'info') processes[i % CLIENTS] = process + CLIENTS;
  }
  const faults = run.history
    .nemesis()
    .filter(({ f }) => f !== 'topology')
    .concat(hasTopology ? [topologyLine(run.history)] : []);
  const all = [...lines, ...faults].toSorted((a, b) => a.time - b.time);
  const history = new History(all.map((line, index) => ({ ...line, index })));
  return { caseFile: 'large.case.json', result, run: { ...run, history, trace: messagesOf(history) } };
}

/** The topology of a small run, with more clients. */
function topologyLine(history: History): Operation {
  const line = history.nemesis().find(({ f }) => f === 'topology');
  const value = line?.value as Topology;
  const home = value.servers[0]?.name ?? '';
  const clients = Array.from({ length: CLIENTS }, (_, i) => ({ ...value.clients[0], name: `c${i + 1}`, home }));
  return { index: 0, time: 0, process: 'nemesis', type: 'info', f: 'topology', value: { ...value, clients } };
}

/** A request and a response for each operation, plus messages between servers. */
function messagesOf({ invocations }: History): TracedRun {
  const messages = invocations.flatMap(({ invoke }) =>
    Array.from({ length: MESSAGES }, (_, i) => {
      const sentMicros = invoke.time / 1000 + i * 5;
      const client = `c${(Number(invoke.process) % CLIENTS) + 1}`;
      const ends = [client, 'n1', 'n2', 'n3'];
      const from = ends[i % 2 === 0 ? Math.min(i, 1) : 1 + ((i + 1) % 3)] ?? client;
      const to = i === 1 ? client : i === 0 ? 'n1' : (ends[1 + (i % 3)] ?? client);
      const arrivals = [{ micros: sentMicros + 4, isLost: i % 50 === 49 }];
      return {
        sentMicros,
        from,
        to,
        kind: i === 1 ? 'reply' : 'request',
        operation: invoke.index,
        copies: 1,
        arrivals,
      };
    }),
  );
  return { messages, annotations: [] };
}

async function metric(session: CDPSession, name: string): Promise<number> {
  const { metrics } = await session.send('Performance.getMetrics');
  return metrics.find((one) => one.name === name)?.value ?? 0;
}

async function measurePage(file: string): Promise<void> {
  const browser = await chromium.launch({ executablePath: CHROMIUM, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage({ viewport: VIEWPORT });
    // Wall time can be long on a busy machine; only CPU time is measured.
    page.setDefaultTimeout(300_000);
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    const begun = performance.now();
    await page.goto(pathToFileURL(file).href);
    await page.waitForSelector('html.ready');
    const elapsed = performance.now() - begun;
    const opened = await metric(session, 'TaskDuration');
    console.log(
      `  opens: ${(1000 * opened).toFixed(0)} ms of CPU on the main thread (${elapsed.toFixed(0)} ms on this clock)`,
    );
    const canvas = page.locator('#timeline-place canvas').first();
    await canvas.scrollIntoViewIfNeeded();
    const box = await canvas.boundingBox();
    if (box === null) throw new Error('the timeline has no size');
    const [x, y] = [box.x + box.width / 2, Math.max(60, box.y) + 200];
    for (const view of VIEWS) {
      await page.getByRole('button', { name: 'Whole run' }).click();
      for (let i = 0; i < view.steps; i++) await page.getByRole('button', { name: 'Zoom in', exact: true }).click();
      await page.mouse.move(x, y);
      await report(`idle over ${view.name}`, session, page, () => Promise.resolve());
      await page.mouse.down();
      await report(`pan over ${view.name}`, session, page, (i) => page.mouse.move(x + swing(i, 25, 18), y));
      await page.mouse.up();
      await page.keyboard.down('Control');
      await report(`zoom in ${view.name}`, session, page, (i) => page.mouse.wheel(0, i % 20 < 10 ? -60 : 60));
      await page.keyboard.up('Control');
    }
  } finally {
    await browser.close();
  }
}

/** For each view, the number of times to zoom in by a factor of two. */
const VIEWS = [
  { name: 'the whole run', steps: 0 },
  { name: 'a 32nd of the run', steps: 5 },
  { name: 'a 1024th of the run', steps: 10 },
] as const;

/** Pans back and forth, by the given number of steps and pixels per step. */
function swing(i: number, steps: number, pixels: number): number {
  const at = i % (2 * steps);
  return (at < steps ? at : 2 * steps - at) * pixels;
}

/** Makes one movement per frame, and reports main-thread time per frame, including input and painting. */
async function report(
  what: string,
  session: CDPSession,
  page: Page,
  move: (i: number) => Promise<void>,
): Promise<void> {
  const spent: number[] = [];
  for (let i = 0; i < FRAMES; i++) {
    const before = await metric(session, 'TaskDuration');
    await move(i);
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done())))');
    spent.push(1000 * ((await metric(session, 'TaskDuration')) - before));
  }
  spent.sort((a, b) => a - b);
  const at = (share: number): string => (spent[Math.ceil(share * FRAMES) - 1] ?? 0).toFixed(1);
  console.log(`  ${what}: ${at(0.5)} ms per frame at the median, ${at(0.99)} ms at the 99th percentile`);
}

for (const hasTopology of [true, false]) {
  const failure = largeCase(hasTopology);
  const before = process.cpuUsage();
  const html = casePage(failure, SYSTEMS[0]);
  const { user } = process.cpuUsage(before);
  const size = (Buffer.byteLength(html) / 1e6).toFixed(2);
  console.log(
    `${OPERATIONS} operations, ${hasTopology ? 'by client' : 'by process'}, ${MESSAGES} messages each: generated in ${(user / 1000).toFixed(0)} ms of CPU, ${size} MB`,
  );
  const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
  try {
    const file = join(folder, 'large.html');
    writeFileSync(file, html);
    await measurePage(file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
