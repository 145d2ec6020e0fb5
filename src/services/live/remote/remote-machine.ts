import { spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MachineSettings } from '../../definition/tests/test-definition.ts';
import { INHERITED_VARIABLES, LOCALE } from '../../support/node-environment.ts';
import { onEachLine, quoteForShell } from '../../support/processes.ts';
import type { Helper, LiveMachine, ServerProcess, SpawnRequest } from '../driver/machine.ts';
import { AgentConnection } from './connection.ts';

const POLL_MILLIS = 1_000;
/** A separate process sends the heartbeats, because a synchronous hook may block the driver for minutes. */
const HEARTBEATS = 'while kill -0 $PPID && echo capcheck-heartbeat; do sleep 1; done';
/** A connection can drop without notice. After this much silence, the machine cleans up and the run fails. */
const SILENCE_SECONDS = 15;
/** Shell words that pass on the machine's own values of these variables, if it has any. */
const INHERITED = [...INHERITED_VARIABLES, 'PATH'].map((name) => `\${${name}+"${name}=$${name}"}`).join(' ');
const STATUS = /^capcheck-status (\d+)$/;

/**
 * A machine that is reached through a command prefix, and runs one host. A control connection carries short commands
 * and heartbeats, and each server process has another connection for its output. agent.sh is the other side.
 */
export class RemoteMachine implements LiveMachine {
  readonly name: string;
  readonly address: string;
  readonly #via: readonly string[];
  readonly #disk: string;
  readonly #onFailure: (error: Error) => void;
  readonly #control: AgentConnection;
  readonly #connections = new Set<AgentConnection>();
  /** The callers that wait for a reply on the control connection, oldest first. */
  readonly #waiting: ((reply: { status: number; output: string }) => void)[] = [];
  /** The pid of the session's first process on the machine, or 0 until the session is open. */
  #sessionPid = 0;
  #serverCount = 0;
  /**
   * Resolves once every spawned server has started. `signal` awaits it so as not to miss a server that is still
   * starting.
   */
  #serversStarted: Promise<unknown> = Promise.resolve();
  #loss: Error | undefined;

  /**
   * @param disk the folder to create on the machine, which is removed at the end
   * @param onFailure called if a connection is lost
   */
  constructor(name: string, { address, via }: MachineSettings, disk: string, onFailure: (error: Error) => void) {
    this.name = name;
    this.address = address;
    this.#via = via;
    this.#disk = disk;
    this.#onFailure = onFailure;
    this.#control = new AgentConnection(via, ['session', disk, SILENCE_SECONDS]);
    const lines: string[] = [];
    onEachLine(this.#control.stdout, (line) => {
      const status = STATUS.exec(line)?.[1];
      if (status === undefined) lines.push(line);
      else this.#waiting.shift()?.({ status: Number(status), output: lines.splice(0).join('\n') });
    });
    process.on('exit', () => this.#hangUp());
  }

  /** @throws Error if the machine cannot be reached, or is in use */
  async open(): Promise<void> {
    this.#sessionPid = await this.#control.ready.catch(({ message }: Error) => {
      throw new Error(`cannot use ${this.#description}: ${message}`);
    });
    void this.#control.closed.then(() => this.#lose(this.#control.problem));
    spawn('/bin/sh', ['-c', HEARTBEATS], { stdio: ['ignore', this.#control.child.stdin, 'ignore'] });
    void this.#watchForSilence();
  }

  /** Ends the session, and waits until the machine has cleaned up. */
  async close(): Promise<void> {
    this.#control.child.stdin.end();
    if (this.#sessionPid !== 0 && this.#loss === undefined) await this.#control.closed;
  }

  /**
   * Runs a short shell script in the disk folder and returns its output. The script can call functions from agent.sh.
   * @throws Error containing the output, if a command fails
   */
  control(script: string): Promise<string> {
    return new Promise((resolve, reject) => {
      if (this.#loss !== undefined) return reject(this.#loss);
      this.#waiting.push(({ status, output }) =>
        status === 0 ? resolve(output) : reject(this.#loss ?? new Error(`on ${this.#description}: ${output}`)),
      );
      this.#control.child.stdin.write(`${script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`);
    });
  }

  /** Like `control`, but uses a separate connection. For scripts that are slow or transfer files. */
  async run(script: string, input: Buffer = Buffer.alloc(0)): Promise<Buffer> {
    const connection = this.#connect(['run'], `set -e; cd ${quoteForShell(this.#disk)}; ${script}`);
    await connection.ready.catch(({ message }: Error) => Promise.reject(this.#lose(message)));
    connection.child.stdin.end(input);
    const output = await buffer(connection.stdout);
    if ((await connection.closed) !== 0) throw new Error(`on ${this.#description}: ${connection.problem}`);
    return output;
  }

  spawn({ argv, env, cwd }: SpawnRequest): ServerProcess {
    const file = `${this.#disk}/server${++this.#serverCount}`;
    const variables = Object.entries({ ...LOCALE, ...env }).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${value}`,
    );
    const script = `cd ${quoteForShell(cwd)} && exec env -i ${INHERITED} ${quoteForShell(...variables, ...argv)}`;
    const connection = this.#connect(['supervise', file, this.name], script);
    const { child, stdout, ready, closed } = connection;
    this.#serversStarted = Promise.all([
      this.#serversStarted,
      ready.catch(({ message }: Error) => this.#lose(message)),
    ]);
    const server = Object.assign(new EventEmitter(), {
      pid: child.pid,
      stdout,
      stderr: child.stderr,
      // The server may have exited already.
      kill: (signal: NodeJS.Signals) =>
        ready.then((pid) => this.control(`kill -s ${shellName(signal)} ${pid}`)).catch(() => undefined),
    });
    const exited = this.#awaitExit(connection, file).then((code) => server.emit('exit', code));
    void Promise.all([exited, closed]).then(() => server.emit('close'));
    return server;
  }

  awaitSpawned(): Promise<unknown> {
    return this.#serversStarted;
  }

  startHelper(argv: readonly string[]): Helper {
    return this.#connect(['run'], `exec ${quoteForShell(...argv)}`);
  }

  async signal(signals: readonly NodeJS.Signals[]): Promise<void> {
    if (this.#serverCount === 0) return;
    await this.#serversStarted;
    const script = signals.map((signal) => `signal_servers ${shellName(signal)}`).join('\n');
    await this.control(script).catch(({ message }: Error) => this.#lose(message));
  }

  get #description(): string {
    return `the machine of ${this.name} (${this.address})`;
  }

  #connect(call: readonly string[], script: string): AgentConnection {
    const connection = new AgentConnection(this.#via, ['enter', this.#sessionPid, ...call], script);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    if (this.#loss !== undefined) connection.child.kill();
    return connection;
  }

  /** Polls for the exit code, because a daemon that shares the server's output keeps the connection open. */
  async #awaitExit(connection: AgentConnection, file: string): Promise<number> {
    const closed = connection.closed.then(() => true);
    for (let isClosed = false; !isClosed && this.#loss === undefined;) {
      isClosed = await Promise.race([closed, sleep(POLL_MILLIS, false)]);
      const code = await this.control(`cat ${quoteForShell(file)}.code`).catch(() => '');
      if (code !== '') return Number(code);
    }
    // Reporting the lost connection closes the history, so the exit code below isn't recorded as a server crash.
    this.#lose(connection.problem);
    return 1;
  }

  /**
   * Fails the run if the machine stops answering. Counts unanswered polls rather than elapsed time, so that a blocked
   * driver isn't mistaken for a silent machine.
   */
  async #watchForSilence(): Promise<void> {
    for (const unanswered = { polls: 0 }; unanswered.polls++ < SILENCE_SECONDS; await sleep(POLL_MILLIS))
      this.control(':').then(
        () => (unanswered.polls = 0),
        () => undefined,
      );
    this.#lose(`it has not answered for ${SILENCE_SECONDS} s`);
  }

  /** Handles a lost connection: fails the run and rejects all pending commands. */
  #lose(reason: string): Error {
    this.#loss ??= new Error(`lost the connection to ${this.#description}: ${reason}`);
    this.#onFailure(this.#loss);
    for (const answer of this.#waiting.splice(0)) answer({ status: 1, output: '' });
    this.#hangUp();
    return this.#loss;
  }

  /** Kills all connections. Left alone, `ssh` would wait many minutes for an unreachable machine. */
  #hangUp(): void {
    for (const { child } of [this.#control, ...this.#connections]) child.kill();
  }
}

function shellName(signal: NodeJS.Signals): string {
  return signal.replace('SIG', '');
}
