import type { Kernel } from '../simulation/kernel.ts';

/** A point of a run at which a debugger stops. */
export interface Breakpoint {
  /** The run stops before its first event at or after this time. */
  readonly atMicros: number;
  /** The port on 127.0.0.1 at which the debugger attaches; 0 for any. */
  readonly port: number;
}

/** Opens the inspector of this thread, and waits for a debugger. Returns a function that closes the inspector. */
export function setBreakpoint(kernel: Kernel, { atMicros, port }: Breakpoint): () => void {
  // Importing this module throws in builds of Node without an inspector.
  const inspector = process.getBuiltinModule('node:inspector');
  inspector.open(port, '127.0.0.1', true);
  let isReached = false;
  kernel.watch(() => {
    if (isReached || kernel.nowMicros < atMicros) return;
    isReached = true;
    // The chosen event is next. Set breakpoints in your own code, and continue.
    debugger;
  });
  return () => inspector.close();
}
