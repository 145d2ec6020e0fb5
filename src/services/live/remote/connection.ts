import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { packageFile } from '../../../support/package-files.ts';
import { quoted } from '../../../support/shell-words.ts';
import { within } from '../../support/within.ts';

export const CONNECT_MILLIS = 20_000;
const READY = /capcheck-ready (\d+)\n/;
const MAX_ERROR_LENGTH = 2_000;

/**
 * Calls one agent.sh function on a remote machine.
 *
 * `ssh` joins its arguments and passes them to a shell, whereas `docker exec` and `kubectl exec` keep them separate. No
 * quoting works for both, so the only argument is `sh`, and everything else is sent on standard input.
 */
export class AgentConnection {
  /** The local process, such as `ssh`. */
  readonly child: ChildProcessWithoutNullStreams;
  /** The function's output, without anything that login scripts have printed. */
  readonly stdout: PassThrough = new PassThrough();
  /**
   * Resolves to the PID that the function reports. Don't write to stdin before then, or the shell may consume the input
   * as part of its script.
   */
  readonly ready: Promise<number>;
  /** The exit code of the local process, once all output has arrived. */
  readonly closed: Promise<number | null>;
  #errors = '';

  constructor([program = '', ...args]: readonly string[], call: readonly (string | number)[], script = '') {
    // Detach, so that the agent can still clean up if our process group is killed. With a prefix such as `ip netns
    // exec`, the agent is our own child process.
    const child = spawn(program, [...args, 'sh'], { detached: true });
    this.child = child;
    child.on('error', ({ message }) => (this.#errors += message));
    child.stderr.on('data', (text: Buffer) => (this.#errors = (this.#errors + String(text)).slice(-MAX_ERROR_LENGTH)));
    this.closed = new Promise((resolve) => child.on('close', resolve));
    this.ready = within(CONNECT_MILLIS, this.#awaitReady());
    const agent = readFileSync(packageFile('src/services/live/remote/agent.sh'), 'utf8');
    const variables = `CAPCHECK_AGENT=${quoted(agent)} CAPCHECK_SCRIPT=${quoted(script)}`;
    child.stdin.on('error', () => undefined);
    child.stdin.write(`export ${variables}; set -- ${quoted(...call)}; eval "$CAPCHECK_AGENT"; exit\n`);
  }

  /** Why the connection closed: the tail of its error output, or else its exit status. */
  get problem(): string {
    const { spawnfile, signalCode, exitCode } = this.child;
    return this.#errors.trim() || `${spawnfile} ended with ${signalCode ?? `exit code ${exitCode}`}`;
  }

  #awaitReady(): Promise<number> {
    const { stdout } = this.child;
    return new Promise((resolve, reject) => {
      let received = '';
      const receive = (bytes: Buffer): void => {
        received += bytes.toString('latin1');
        const match = READY.exec(received);
        if (match === null) return;
        this.stdout.write(received.slice(match.index + match[0].length), 'latin1');
        stdout.off('data', receive).pipe(this.stdout);
        resolve(Number(match[1]));
      };
      stdout.on('data', receive);
      void this.closed.then(() => reject(new Error(this.problem)));
    });
  }
}
