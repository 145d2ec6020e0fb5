// Logs are too large to store in a history, so runners search them as they are written and record only the results.
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { quotedLine } from '../../../history/text/exit.ts';
import { roleOf, type TestContent } from '../tests/test.ts';

/** How many lines to keep after a match. This is enough for both stack traces in a data race report. */
const FOLLOWING_LINES = 30;

interface LogPattern {
  /**
   * Identifies the pattern in the history. We use a checksum because the pattern's text would be redacted if it
   * contained a secret.
   */
  readonly id: number;
  readonly pattern: RegExp;
  readonly roles: readonly string[] | undefined;
}

export type OutputGuarantee = Guarantee & { readonly logPattern?: LogPattern };

/** The history entry recorded the first time that a host logs a line matching a pattern. */
export const LOG_MATCH = 'log-match';
export interface LogMatch {
  readonly id: number;
  readonly pattern: string;
  /** `stdout`, `stderr` or one of the `logFiles`. */
  readonly source: string;
  readonly output: readonly string[];
}

/** The history entry recorded at the end of a run, to confirm that a host's logs were searched. */
export const LOG_SEARCH = 'log-search';
export interface LogSearch {
  readonly id: number;
  /** Why some logs were not read. */
  readonly gaps: readonly string[];
  /** The lines after the match. */
  readonly output: readonly string[];
}

type Logged = Pick<TestContent, 'nodes' | 'workload' | 'guarantees'>;

export function logPatternsOf({ workload, guarantees = [] }: Logged): readonly LogPattern[] {
  const all: readonly OutputGuarantee[] = [...(typeof workload === 'string' ? [] : workload.guarantees), ...guarantees];
  return all.flatMap(({ logPattern }) => logPattern ?? []);
}

interface LogSink {
  record(f: string, value: LogMatch | LogSearch): void;
  caveat(text: string): void;
  /** Adds a line of a log file to the host's output. */
  show(line: string): void;
}

interface Stream {
  readonly source: string;
  readonly decoder: StringDecoder;
  unfinished: string;
}

/** Searches the logs of one host for the patterns of `noLogLine`, in either runner. */
export class LogWatcher {
  readonly files: readonly string[];
  /** Why each unread log could not be read, by source. */
  readonly gaps: Map<string, string>;
  readonly #patterns: readonly LogPattern[];
  readonly #sink: LogSink;
  readonly #streams = new Map<string, Stream>();
  readonly #matches = new Map<number, { readonly stream: Stream; readonly following: string[] }>();

  /** @param hasOutput false if the runner can't capture this host's output */
  constructor(test: Logged, host: string, hasOutput: boolean, sink: LogSink) {
    const role = roleOf(test, host);
    this.#patterns = logPatternsOf(test).filter(({ roles }) => roles?.includes(role) ?? true);
    this.files = test.nodes[role]!.logFiles ?? [];
    this.gaps = new Map(this.files.map((file) => [file, `${host} never wrote ${file} in its data folder`]));
    this.#sink = sink;
    if (!hasOutput && this.#patterns.length > 0)
      this.gaps.set('stderr', `the output of ${host} is not available; leave ${role} out of the "roles" of noLogLine`);
  }

  /**
   * Searches a chunk of log data.
   * @param writer identifies who wrote the chunk, so that partial lines from different writers aren't mixed. If set,
   *   log file lines are not copied to the host's output.
   */
  write(source: string, data: Buffer | string, writer = ''): void {
    if (this.#patterns.length + this.files.length === 0) return;
    const key = source + writer;
    const stream = this.#streams.get(key) ?? { source, decoder: new StringDecoder(), unfinished: '' };
    this.#streams.set(key, stream);
    this.gaps.delete(source);
    const lines = (stream.unfinished + stream.decoder.write(data)).split(/\r?\n/);
    stream.unfinished = lines.pop()!;
    for (const line of lines) this.#search(key, stream, line);
  }

  /** Flushes partial lines after the process that wrote them has exited. */
  flush(): void {
    for (const [key, stream] of this.#streams)
      if (stream.unfinished !== '') this.#search(key, stream, stream.unfinished);
    this.#streams.clear();
  }

  end(): void {
    this.flush();
    const gaps = [...this.gaps.values()];
    for (const gap of gaps) this.#sink.caveat(`A log was not read: ${gap}.`);
    for (const { id } of this.#patterns)
      this.#sink.record(LOG_SEARCH, { id, gaps, output: this.#matches.get(id)?.following ?? [] });
  }

  #search(key: string, stream: Stream, written: string): void {
    const { source } = stream;
    const line = stripVTControlCharacters(written);
    if (this.files.includes(key) && line !== '') this.#sink.show(`${source}: ${line}`);
    for (const match of this.#matches.values())
      if (match.stream === stream && match.following.length < FOLLOWING_LINES) match.following.push(quotedLine(line));
    for (const { id, pattern } of this.#patterns) {
      if (this.#matches.has(id) || !pattern.test(line)) continue;
      this.#matches.set(id, { stream, following: [] });
      this.#sink.record(LOG_MATCH, { id, pattern: String(pattern), source, output: [quotedLine(line)] });
    }
  }
}
