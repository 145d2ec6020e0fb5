// Stalls statements inside an SQL server, using three named locks held by the snapshot's session. While that session
// holds `ENABLED`, triggers make statements wait at whichever of the two gates is locked.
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
    // Alternate between two gates. With only one, a fast statement could pass twice before we locked the gate again.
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
