import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Disk } from '../../src/simulation/disk.ts';
import { Kernel } from '../../src/simulation/kernel.ts';
import { scaled } from '../helpers/scale.ts';

interface State {
  readonly records: readonly number[];
  /** How often the whole log had been replaced. */
  readonly version: number;
}

/**
 * The reference model: remembers every state that the log ever had, and the newest that a completed sync covers. A
 * power loss may leave any state since, less some records from its end; but the records that a replacement began with
 * survive together, and those that were synced stay.
 */
class DiskModel {
  readonly states: State[] = [{ records: [], version: 0 }];
  readonly beginnings: number[] = [0];
  durable = 0;

  get now(): State {
    return this.states.at(-1) as State;
  }

  append(record: number): void {
    const { records, version } = this.now;
    this.states.push({ records: [...records, record], version });
  }

  replace(records: readonly number[]): void {
    this.beginnings.push(records.length);
    this.states.push({ records, version: this.now.version + 1 });
  }

  allows(left: readonly number[]): boolean {
    const durable = this.states[this.durable] as State;
    return this.states.slice(this.durable).some(({ records, version }) => {
      const min = version === durable.version ? durable.records.length : (this.beginnings[version] as number);
      return left.length >= min && left.length <= records.length && left.every((record, i) => record === records[i]);
    });
  }
}

const anyStep = fc.oneof(
  { weight: 5, arbitrary: fc.constant('append' as const) },
  { weight: 1, arbitrary: fc.constant('replace' as const) },
  { weight: 2, arbitrary: fc.constant('sync' as const) },
  { weight: 2, arbitrary: fc.nat({ max: 1_500 }) },
);

test('a power loss leaves a state since the last completed sync, minus records from its end', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 30 }), fc.nat(), (steps, seed) => {
      const kernel = new Kernel(seed, undefined);
      const disk = new Disk(kernel, 1);
      const counterpart = new DiskModel();
      let record = 0;
      for (const step of steps) {
        if (step === 'append') {
          disk.append('l', ++record);
          counterpart.append(record);
        } else if (step === 'replace') {
          const records = [++record, ++record];
          disk.replace('l', records);
          counterpart.replace(records);
        } else if (step === 'sync') {
          const covered = counterpart.states.length - 1;
          disk.sync().onResolved(() => (counterpart.durable = Math.max(counterpart.durable, covered)));
        } else kernel.runUntil(kernel.nowMicros + step);
      }
      expect(disk.read('l')).toEqual(counterpart.now.records);
      disk.losePower(seed);
      const left = disk.read<number>('l');
      expect(counterpart.allows(left), `left ${JSON.stringify(left)}`).toBe(true);
    }),
    { numRuns: scaled(1_000) },
  );
});
