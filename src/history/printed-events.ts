// A program in any language reports what only it knows by printing a line, on either stream: `capcheck:` and
// one of the `FORMS`.
import { isPlainObject } from './canonical.ts';
import { lineReader } from './effects.ts';
import { parseWithoutBigints } from './json/exact-json.ts';
import { clipped } from './text/plain-text.ts';

const FORMS = { elected: 'GROUP', agreed: 'LOG POSITION JSON', state: 'JSON' } as const;
type EventName = keyof typeof FORMS;

/**
 * Text before the marker is ignored, since loggers add prefixes. After a quote, it is source code in a stack trace,
 * unless a logger has wrapped the line in JSON. At the start of a line, any other name is a typo.
 */
const LINE = /(?:(?<!["'`])|(?<=^\{.*"))capcheck:(elected|agreed|state)\b(.*)|^capcheck:(?!effect\b)(\w+)/s;
const AGREED = /^(\S+) +(\d{1,15}) +(.*)$/s;
const COLOR = /\p{Cc}\[[\d;]*m/gu;
const MAX_QUOTED = 200;

/** The coverage mark of a run in which a program printed such a line. */
export function printedMark(name: string): string {
  return `capcheck:${name} printed`;
}

/** The coverage mark of a run in which copies of the user's program exchanged messages. */
export const COPIES_TALK = 'copies of a program exchange messages';

/** Whether the marks of some runs show a cluster that printed none of the lines. */
export function isSilentCluster(marks: readonly { readonly name: string }[]): boolean {
  const names = marks.map(({ name }) => name);
  return names.includes(COPIES_TALK) && !Object.keys(FORMS).some((one) => names.includes(printedMark(one)));
}

/** Whether a line is meant for capcheck, even if it is malformed. */
export function isEventLine(line: string): boolean {
  return line.includes('capcheck:') && LINE.test(line);
}

export function withoutEventLines(text: string): string {
  if (!text.includes('capcheck:')) return text;
  const lines = text.split(/(?<=\n)/);
  return lines.filter((line) => !isEventLine(line)).join('');
}

/** The part of a model's `Host` that the lines stand for. */
interface EventListener {
  elected(group: string): void;
  assertAgreed(log: string, position: number, entry: unknown): void;
  reachable?(mark: string): void;
}

/** The listener of an atomicity test, which restores the servers' data many times in one run. */
export function inTrials(refuse: (problem: string) => void): EventListener {
  return {
    elected: () => undefined,
    assertAgreed: () =>
      refuse(
        'uses assertAgreed or capcheck:agreed, which an atomicity test cannot check, since each trial starts again from the same data. Check agreement with another workload, and leave the report out here, for example by a variable in "env".',
      ),
  };
}

/** Reads the output of one process. A line that the process does not finish has no effect. */
export class PrintedEvents {
  /** The latest state that the process has printed. */
  state: Readonly<Record<string, unknown>> = {};
  readonly #listener: EventListener;
  readonly #refuse: (problem: string) => void;
  readonly #readers = {
    stdout: lineReader((line) => this.#readLine(line)),
    stderr: lineReader((line) => this.#readLine(line)),
  };

  /** @param refuse called for a malformed line, with a verb phrase to follow the node's name */
  constructor(listener: EventListener, refuse: (problem: string) => void) {
    this.#listener = listener;
    this.#refuse = refuse;
  }

  read(stream: 'stdout' | 'stderr', text: string): void {
    if (text !== '') this.#readers[stream](text);
  }

  #readLine(line: string): void {
    const match = line.includes('capcheck:') ? LINE.exec(line.replaceAll(COLOR, '')) : null;
    if (match === null) return;
    const name = match[1] as EventName | undefined;
    const cause = name === undefined ? `"${match[3]}" is unknown` : this.#apply(name, match[2]!.trim());
    if (cause === undefined) return this.#listener.reachable?.(printedMark(name!));
    const forms = Object.entries(FORMS).filter(([known]) => known === (name ?? known));
    const expected = forms.map(([known, form]) => `"capcheck:${known} ${form}"`).join(' or ');
    this.#refuse(`printed a malformed line (${cause}): ${clipped(line, MAX_QUOTED)}\nExpected ${expected}.`);
  }

  /** Returns what is wrong with the rest of the line, if anything. */
  #apply(name: EventName, rest: string): string | undefined {
    if (name === 'elected') {
      if (!/^[^\s"]+$/.test(rest)) return 'the group must be one word, without quotes';
      this.#listener.elected(rest);
      return undefined;
    }
    const [, log, position, json] = name === 'agreed' ? (AGREED.exec(rest) ?? []) : ['', '', '', rest];
    if (json === undefined) return 'it needs a name, a non-negative integer and an entry';
    let value: unknown;
    try {
      value = parseWithoutBigints(json);
    } catch (error) {
      return `invalid JSON: ${(error as Error).message}`;
    }
    if (name === 'agreed') this.#listener.assertAgreed(log!, Number(position), value);
    else if (isPlainObject(value)) this.state = value;
    else return 'the state must be an object';
    return undefined;
  }
}
