// Stalls statements inside of an SQL server, with three named locks of the snapshot's session. While that session has the
// lock `ENABLED`, triggers make statements wait at the one of two gates that is locked.
import type { StatementStall } from '../../definition/nodes/capabilities.ts';

export const ENABLED = 0;
export const GATES = [1, 2] as const;

interface Locks {
  lock(id: number): Promise<unknown>;
  unlock(id: number): Promise<unknown>;
  unlockAll(): Promise<unknown>;
  hasWaiter(id: number): Promise<boolean>;
}

export async function stallWith(locks: Locks): Promise<StatementStall> {
  let closed: number = GATES[0];
  let open: number = GATES[1];
  await locks.lock(closed);
  await locks.lock(ENABLED);
  return {
    // With a single gate, a fast statement could pass twice before it is locked again.
    async step() {
      await locks.lock(open);
      await locks.unlock(closed);
      [closed, open] = [open, closed];
    },
    hasWaiter: () => locks.hasWaiter(closed),
    admitOthers: () => locks.unlock(ENABLED),
    end: () => locks.unlockAll(),
  };
}
