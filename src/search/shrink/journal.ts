import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import type { Plan } from '../../definition/plan.ts';
import { writeOwnFile } from '../../support/own-files.ts';
import { writingTo } from '../../support/write-atomically.ts';
import { keyOf } from './shrink-plan.ts';
import type { Signature } from './signature.ts';

/**
 * A file that lists the plans which did not reproduce the anomaly, one per line. That is enough to resume an
 * interrupted shrink, because all other decisions follow from it. An incomplete last line is ignored.
 */
export class Journal {
  readonly failures: ReadonlySet<string>;
  readonly #path: string;

  /** Loads the existing journal if it is from the same search and code version. Otherwise starts a new journal. */
  constructor(path: string, plan: Plan, signature: Signature, codeVersion: string) {
    const header = JSON.stringify({
      format: 'capcheck-shrink-journal/1',
      codeVersion,
      plan: keyOf(plan),
      signature,
    });
    const [first, ...lines] = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
    this.#path = path;
    this.failures = new Set(first === header ? lines : []);
    writeOwnFile(path, 'journal', [header, ...this.failures, ''].join('\n'));
  }

  add(key: string): void {
    writingTo(this.#path, () => appendFileSync(this.#path, `${key}\n`));
  }

  remove(): void {
    rmSync(this.#path, { force: true });
  }
}
