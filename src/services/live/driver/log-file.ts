import type { LogWatcher } from '../../definition/servers/log-watcher.ts';
import { forEachLine } from '../../support/processes.ts';
import { within } from '../../support/within.ts';
import type { Helper, Machine } from './machine.ts';

const POLL_MILLIS = 10;
const DRAIN_MILLIS = 10_000;

/**
 * A shell script that follows a log across rotations. Each line on stdin makes it check for a new file.
 *
 * `tail -F` would drop the old file immediately, but a server keeps writing there until it reopens its log. So each
 * file gets its own `tail`, which keeps running for 500 polls after rotation. When stdin closes, each `tail` reads the
 * rest of its file and exits.
 */
const FOLLOW = `
while read -r _; do
  if [ -f "$0" ] && ! [ "$0" -ef /dev/fd/3 ] && { command exec 3< "$0"; } 2> /dev/null; then
    retired="$retired $!" age=0
    echo opened >&2
    LC_ALL=C tail -c +1 -f -s ${POLL_MILLIS / 1000} --pid=$$ <&3 &
  fi
  if [ $((age += 1)) = 500 ]; then kill $retired 2> /dev/null; retired=; fi
done`;

/** Where a host keeps its files. */
export interface LogPlace {
  readonly data: string;
  readonly machine: Machine;
}

/** Follows one of the `logFiles` of a live host. It uses only commands, so the host may be on another machine. */
export class LogFile {
  readonly #name: string;
  readonly #place: LogPlace;
  readonly #watcher: LogWatcher;
  readonly #follower: Helper;
  readonly #readers: Promise<unknown>[] = [];
  #timer: NodeJS.Timeout | undefined;
  #problem: string | undefined;

  constructor(name: string, place: LogPlace, watcher: LogWatcher, onTruncated: () => void) {
    this.#name = name;
    this.#place = place;
    this.#watcher = watcher;
    this.#follower = this.#read(['sh', '-c', FOLLOW], '');
    this.#follower.child.on('exit', (code) => code === 0 || (this.#problem ??= 'its reader has died'));
    forEachLine(this.#follower.child.stderr, (line) => {
      if (line === 'opened') watcher.write(name, '');
      else if (line.endsWith('file truncated')) onTruncated();
      else if (line.includes('tail:')) this.#problem ??= `it needs GNU tail (${line})`;
    });
  }

  async start(): Promise<void> {
    await this.#follower.ready;
    this.#timer = setInterval(() => this.#follower.child.stdin.write('\n'), POLL_MILLIS);
  }

  /** Rereads the whole file, since `tail` misses a truncation if the file grows back before the next poll. */
  reread(): void {
    this.#read(['cat'], ` ${this.#readers.length}`);
  }

  /** Resolves once everything written so far has been read. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#follower.child.stdin.end('\n');
    this.reread();
    await within(DRAIN_MILLIS, Promise.all(this.#readers)).catch(() => (this.#problem ??= 'its reader is stuck'));
    if (this.#problem !== undefined)
      this.#watcher.gaps.set(this.#name, `cannot follow ${this.#name}: ${this.#problem}`);
  }

  #read(argv: readonly string[], writer: string): Helper {
    const { child, stdout, ready } = this.#place.machine.startHelper([...argv, `${this.#place.data}/${this.#name}`]);
    child.stdin.on('error', () => undefined);
    stdout.on('data', (bytes: Buffer) => this.#watcher.write(this.#name, bytes, writer));
    this.#readers.push(new Promise((resolve) => child.once('close', resolve)));
    return { child, stdout, ready: ready.catch(({ message }: Error) => (this.#problem ??= message)) };
  }
}
