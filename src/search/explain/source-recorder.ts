import type { ActionObserver } from '../../simulation/trace.ts';
import { memoized } from '../../support/memoized.ts';
import { framesOf, isInModel, originOf, placeText } from '../../support/source-positions.ts';

/** Finds the lines of a model that send and write, at a few times. Doing so for a whole run would be slow. */
export class SourceRecorder implements ActionObserver {
  readonly #times: ReadonlySet<number>;
  readonly #origins = new Map<string, Error>();
  readonly #overrides = new Map<string, string>();
  #event = '';
  readonly #lineIn = memoized((stack: string): string | undefined => {
    const line = framesOf(stack)
      .map((frame) => originOf(frame))
      .find(isInModel);
    return line && placeText(line);
  });

  /** @param times in microseconds */
  constructor(times: readonly number[]) {
    this.#times = new Set(times);
  }

  beginEvent(micros: number, node: string | undefined): void {
    this.#event = `${micros} ${node}`;
  }

  runOverride(name: string): void {
    this.#overrides.set(this.#event, name);
  }

  /** The method of a variant that a node ran at a time, if any. */
  overrideAt(micros: number, node: string): string | undefined {
    return this.#overrides.get(`${micros} ${node}`);
  }

  act(micros: number, node: string | undefined, _text: string, value?: unknown): void {
    if (value === undefined || !this.#times.has(micros)) return;
    this.#origins.set(`${micros} ${node} ${JSON.stringify(value)}`, new Error());
  }

  /** The innermost line of the model that sent or wrote a value. Undefined if the harness did, as for a returned reply. */
  lineOf(micros: number, node: string, json: string | undefined): string | undefined {
    const origin = this.#origins.get(`${micros} ${node} ${json}`);
    return origin && this.#lineIn(origin.stack!);
  }
}
