import { describe, expect, test } from 'vitest';
import { Disk } from '../../../src/simulation/disk.ts';
import { Kernel } from '../../../src/simulation/kernel.ts';

/** Longer than any sync takes: 200 µs and 6.3 times 300 µs. */
const SYNC_ENDS_MICROS = 5_000;
const SEEDS = Array.from({ length: 200 }, (_, seed) => seed + 1);

function newDisk(seed = 1): { disk: Disk; kernel: Kernel } {
  const kernel = new Kernel(seed, undefined);
  return { kernel, disk: new Disk(kernel, 1) };
}

/** The surviving records of log "l" after a power loss, over many draws, as JSON. */
function outcomes(prepare: (disk: Disk, kernel: Kernel) => void): Set<string> {
  return new Set(
    SEEDS.map((seed) => {
      const { disk, kernel } = newDisk(seed);
      prepare(disk, kernel);
      disk.losePower(seed);
      return JSON.stringify(disk.read('l'));
    }),
  );
}

describe('Disk', () => {
  test('reads back what was written, synced or not; a log that is not there is empty', () => {
    const { disk } = newDisk();
    disk.append('l', { a: 1 });
    disk.append('l', 2);
    expect(disk.read('l')).toEqual([{ a: 1 }, 2]);
    expect(disk.read('other')).toEqual([]);
  });

  test('keeps no reference that the writer could still change', () => {
    const record = { list: [1] };
    newDisk().disk.append('l', record);
    expect(() => record.list.push(2)).toThrow(TypeError);
  });

  test('a power loss drops a suffix of the unsynced records, of any length', () => {
    const left = outcomes((disk) => {
      for (const record of [1, 2, 3]) disk.append('l', record);
    });
    expect([...left].sort()).toEqual(['[1,2,3]', '[1,2]', '[1]', '[]']);
  });

  test('a worst-case power loss drops all unsynced records, and restores the old version of a replaced log', () => {
    const { disk, kernel } = newDisk();
    disk.append('l', 1);
    disk.append('replaced', 'old');
    disk.sync();
    kernel.runUntil(SYNC_ENDS_MICROS);
    disk.append('l', 2);
    disk.replace('replaced', ['new']);
    disk.sync();
    disk.loseUnsynced();
    kernel.runUntil(2 * SYNC_ENDS_MICROS);
    expect(disk.read('l')).toEqual([1]);
    expect(disk.read('replaced')).toEqual(['old']);
    disk.append('l', 3);
    disk.loseUnsynced();
    expect(disk.read('l')).toEqual([1]);
  });

  test('a power loss keeps all synced records', () => {
    const left = outcomes((disk, kernel) => {
      for (const record of [1, 2]) disk.append('l', record);
      disk.sync();
      kernel.runUntil(SYNC_ENDS_MICROS);
      disk.append('l', 3);
    });
    expect([...left].sort()).toEqual(['[1,2,3]', '[1,2]']);
  });

  test('a sync covers what was written before it began, not what came while it ran', () => {
    const left = outcomes((disk, kernel) => {
      disk.append('l', 1);
      disk.sync();
      disk.append('l', 2);
      kernel.runUntil(SYNC_ENDS_MICROS);
    });
    expect([...left].sort()).toEqual(['[1,2]', '[1]']);
  });

  test('a sync of one log leaves the others volatile', () => {
    const { disk, kernel } = newDisk();
    disk.append('l', 1);
    disk.append('m', 1);
    disk.sync('l');
    kernel.runUntil(SYNC_ENDS_MICROS);
    disk.loseUnsynced();
    expect([disk.read('l'), disk.read('m')]).toEqual([[1], []]);
  });

  test('a sync that runs when the power fails never ends', () => {
    const { disk, kernel } = newDisk();
    disk.append('l', 1);
    const done = disk.sync();
    disk.losePower(1);
    kernel.runUntil(SYNC_ENDS_MICROS);
    expect(done.isDone).toBe(false);
  });

  test('each log is drawn independently', () => {
    const both = new Set(
      SEEDS.map((seed) => {
        const { disk } = newDisk(seed);
        disk.append('l', 1);
        disk.append('m', 1);
        disk.losePower(seed);
        return `${disk.read('l').length}${disk.read('m').length}`;
      }),
    );
    expect([...both].sort()).toEqual(['00', '01', '10', '11']);
  });

  test('a sync takes longer on a slow disk', () => {
    const { disk, kernel } = newDisk();
    disk.slowMicros = 100_000;
    const done = disk.sync();
    kernel.runUntil(100_000);
    expect(done.isDone).toBe(false);
    kernel.runUntil(100_000 + SYNC_ENDS_MICROS);
    expect(done.isDone).toBe(true);
  });

  test('a wiped disk is empty, and forgets the syncs that ran', () => {
    const { disk, kernel } = newDisk();
    disk.append('l', 1);
    const done = disk.sync();
    disk.wipe();
    kernel.runUntil(SYNC_ENDS_MICROS);
    expect(disk.read('l')).toEqual([]);
    expect(done.isDone).toBe(false);
  });

  test('counts unsynced records', () => {
    const { disk, kernel } = newDisk();
    disk.append('l', 1);
    disk.append('m', 1);
    expect(disk.unsynced).toBe(2);
    disk.sync();
    kernel.runUntil(SYNC_ENDS_MICROS);
    expect(disk.unsynced).toBe(0);
  });
});

describe('Disk.replace', () => {
  test('is all or nothing until it is synced: the old records or the new ones', () => {
    const left = outcomes((disk, kernel) => {
      for (const record of [1, 2]) disk.append('l', record);
      disk.sync();
      kernel.runUntil(SYNC_ENDS_MICROS);
      disk.replace('l', [10, 20]);
    });
    expect([...left].sort()).toEqual(['[1,2]', '[10,20]']);
  });

  test('what is appended to the new records is lost before they are', () => {
    const left = outcomes((disk) => {
      disk.replace('l', [10, 20]);
      disk.append('l', 30);
    });
    expect([...left].sort()).toEqual(['[10,20,30]', '[10,20]', '[]']);
  });

  test('is permanent once synced', () => {
    const left = outcomes((disk, kernel) => {
      disk.append('l', 1);
      disk.replace('l', [10]);
      disk.sync();
      kernel.runUntil(SYNC_ENDS_MICROS);
    });
    expect([...left]).toEqual(['[10]']);
  });

  test('neither makes the replaced records durable, nor undoes an earlier sync of them', () => {
    const left = outcomes((disk, kernel) => {
      for (const record of [1, 2]) disk.append('l', record);
      disk.sync();
      disk.append('l', 3);
      disk.replace('l', [10]);
      kernel.runUntil(SYNC_ENDS_MICROS);
    });
    expect([...left].sort()).toEqual(['[1,2]', '[10]']);
  });

  test("a sync that began before the replacement and ends after the replacement's sync undoes nothing", () => {
    const left = outcomes((disk, kernel) => {
      disk.append('l', 1);
      disk.slowMicros = 50_000;
      disk.sync();
      disk.slowMicros = 0;
      disk.replace('l', [10]);
      disk.sync();
      kernel.runUntil(100_000);
    });
    expect([...left]).toEqual(['[10]']);
  });

  test('even if the log was replaced twice meanwhile', () => {
    const left = outcomes((disk, kernel) => {
      for (const record of [1, 2]) disk.append('l', record);
      disk.slowMicros = 50_000;
      disk.sync();
      disk.slowMicros = 0;
      disk.replace('l', [10]);
      disk.sync();
      disk.replace('l', [20]);
      kernel.runUntil(100_000);
    });
    expect([...left].sort()).toEqual(['[10]', '[20]']);
  });

  test('of two syncs of the replaced records, the longer one counts, whichever ends last', () => {
    const left = outcomes((disk, kernel) => {
      disk.append('l', 1);
      disk.slowMicros = 50_000;
      disk.sync();
      disk.slowMicros = 0;
      disk.append('l', 2);
      disk.sync();
      disk.replace('l', [10]);
      kernel.runUntil(100_000);
    });
    expect([...left].sort()).toEqual(['[1,2]', '[10]']);
  });
});

test('a write-back makes records durable without a process, until the power is lost', () => {
  const kept = outcomes((disk, kernel) => {
    disk.beginWriteBack(1_000_000);
    disk.append('l', 1);
    kernel.runUntil(1_000_000 + SYNC_ENDS_MICROS);
  });
  expect(kept).toEqual(new Set(['[1]']));
  const afterPowerLoss = outcomes((disk, kernel) => {
    disk.beginWriteBack(1_000_000);
    disk.losePower(0);
    disk.append('l', 1);
    kernel.runUntil(3_000_000);
  });
  expect(afterPowerLoss).toContain('[]');
});
