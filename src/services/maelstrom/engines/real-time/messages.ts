import type { MessagePort } from 'node:worker_threads';
import type { ConfinedProgram } from '../confine-program.ts';

/** Asks the worker to start a process. All further messages about that process use `port`. */
export interface StartRequest {
  readonly program: ConfinedProgram;
  readonly folder: string;
  readonly port: MessagePort;
  /** Shared memory: one `Phase`. */
  readonly phase: Int32Array;
}

export const Phase = { requested: 0, started: 1, ended: 2 } as const;

export type WorkerCommand = 'pause' | 'resume' | 'kill' | { readonly stdin: string };

export type ProcessEvent =
  | { readonly kind: 'stdout' | 'stderr' | 'error'; readonly text: string }
  | { readonly kind: 'exit'; readonly exit: number | string };
