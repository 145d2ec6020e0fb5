import { NO_LOST_COMMIT } from '../../checkers/commits/no-lost-commit.ts';
import { Refused } from '../../definition/clients/client-errors.ts';
import type { ClientFunctions, TestDefinition } from '../../definition/tests/test-definition.ts';
import { casRegister, PRECONDITION_FAILED } from '../../workloads/catalogue/registers.ts';

/** The keys of the workload, for stores that must create them. */
export const KEYS: readonly string[] = ['x', 'y', 'z'];

/** Linearizable registers. Each node has a client that only reads. */
export const REGISTERS: Required<Pick<TestDefinition, 'workload' | 'guarantees'>> = {
  workload: casRegister({ independent: true, readers: true }),
  guarantees: [NO_LOST_COMMIT],
};

export interface Registers {
  /** Null for a key without a value. */
  read(key: string): Promise<number | null>;
  write(key: string, value: number): Promise<unknown>;
  /** Writes `to` if the key has the value `from`, and returns whether it did. */
  cas(key: string, from: number, to: number): Promise<boolean>;
}

/** The client functions for `REGISTERS`. */
export function registerFunctions(registers: Registers): ClientFunctions<object> {
  return {
    read: async ([key]: [string, null]) => [key, await registers.read(key)],
    write: async ([key, value]: [string, number]) => void (await registers.write(key, value)),
    async cas([key, [from, to]]: [string, [number, number]]) {
      if (!(await registers.cas(key, from, to))) throw new Refused(PRECONDITION_FAILED);
    },
  };
}
