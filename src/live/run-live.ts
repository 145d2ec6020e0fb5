import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { entryFile, PROGRAMS } from '../package-files.ts';
import { missingFor } from './doctor.ts';
import { Evidence } from './evidence.ts';
import { CLIENTS } from './fault-kinds.ts';
import type { Ending, LivePlan, LiveRun, LiveRunOptions } from './live-run.ts';
import type { LiveTest } from './live-test.ts';
import { inNamespaces, SEARCH_PATH, whyNoNamespaces } from './machine.ts';
import { endWithThisProcess, forEachLine, nodeArgv } from './processes.ts';
import { monotonicNanos, type Report, type Request } from './runner/messages.ts';

/** Time that the runner has to obey a request to stop or exit. A client function may be blocking it. */
const GRACE_MILLIS = 5_000;

/**
 * Runs a plan against real processes, and leaves none of them behind, even if this process is killed. Hosts and clients
 * belong to a separate process, the runner, which loads the test file again. So the evidence survives whatever they do.
 * Every failure is reported in `ending`.
 */
export async function runLive(test: LiveTest, plan: LivePlan, options: LiveRunOptions): Promise<LiveRun> {
  const { signal, onOperation, onProgress, shouldKeepData, proxies = whyNoNamespaces() !== undefined } = options;
  const directory = resolve(options.directory);
  const evidence = new Evidence(directory);
  const missing = process.platform === 'linux' ? missingFor(test) : ['Linux'];
  if (missing.length > 0)
    return evidence.run({ type: 'failed-to-start', message: `${test.name} requires ${missing.join(', ')}.` });
  if (signal?.aborted === true) return evidence.run({ type: 'stopped' });

  const runner = startRunner(proxies);
  const closed = new Promise<string>((done) => {
    runner.on('error', ({ message }) => done(message));
    runner.on('close', (code, signalName) => done(signalName ?? `exit code ${code}`));
  });
  const send = (request: Request): void => void runner.send(request, () => undefined);
  let killer: NodeJS.Timeout | undefined;
  const demand = (request: Request): void => {
    send(request);
    killer ??= setTimeout(() => runner.kill('SIGKILL'), GRACE_MILLIS);
  };
  let interruption: Ending | undefined;
  const interrupt = (ending: Ending): void => {
    interruption ??= ending;
    demand({ type: 'stop' });
  };
  const stop = (): void => interrupt({ type: 'stopped' });
  const receive = (report: Report): void => {
    try {
      if (report.type === 'progress') onProgress?.(report.message);
      else if (report.type === 'origin') evidence.setOrigin(report.nanos);
      else if (report.type === 'output') evidence.addLine(report.line);
      else if (report.type === 'operation') {
        evidence.addOperation(report.operation);
        onOperation?.(report.operation);
      } else runner.emit(report.type, report);
    } catch (error) {
      interrupt({ type: 'failed', message: (error as Error).message });
    }
  };
  runner.on('message', receive);
  for (const stream of ['stdout', 'stderr'] as const)
    forEachLine(runner[stream]!, (text) =>
      receive({ type: 'output', line: { nanos: monotonicNanos(), node: CLIENTS, stream, text } }),
    );
  signal?.addEventListener('abort', stop);
  try {
    send({ type: 'run', file: test.file, plan, proxies });
    const reported = await Promise.race([
      new Promise<Ending>((done) => runner.once('ended', ({ ending }: { ending: Ending }) => done(ending))),
      closed.then((how): Ending => {
        const message = `the process of the clients ended unexpectedly (${how}).${evidence.lastOutputOf(CLIENTS)}`;
        return { type: 'failed', message };
      }),
    ]);
    signal?.removeEventListener('abort', stop);
    clearTimeout(killer);
    killer = undefined;
    const run = evidence.run(interruption ?? reported);
    if (runner.connected && (await shouldKeepData?.(run)) === true) {
      send({ type: 'archive', path: join(directory, 'data.tar.gz') });
      await Promise.race([once(runner, 'archived'), closed]);
    }
    return run;
  } finally {
    demand({ type: 'exit' });
    await closed;
    clearTimeout(killer);
  }
}

function startRunner(proxies: boolean): ChildProcess {
  const node = nodeArgv(fileURLToPath(entryFile(PROGRAMS.liveRunner)));
  // Without a process namespace, the runner must live long enough to kill the descendants of its hosts.
  const prefix = proxies ? endWithThisProcess('SIGTERM') : [...endWithThisProcess(), ...inNamespaces()];
  const [program = '', ...args] = [...prefix, ...node];
  return spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    env: { ...process.env, PATH: SEARCH_PATH },
    // Ctrl-C must reach only this process.
    detached: true,
  });
}
