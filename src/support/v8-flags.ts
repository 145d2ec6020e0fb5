import { setFlagsFromString } from 'node:v8';

/** Tunes V8 for a command. Node's own modules load more slowly afterwards, since their code cache is for other flags. */
export function tuneV8(): void {
  // V8 treats objects that last a whole run as long-lived, and would pretenure their allocation sites.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Parallel GC threads mostly contend: few objects survive, and every core is already busy.
  setFlagsFromString('--no-parallel-scavenge');
  // By default, the optimizer takes 40 % of a command that lasts a few seconds.
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=200');
}

/**
 * Leaves hot code to Maglev, V8's quick optimizer, until the returned function is called. In work that lasts a fraction
 * of a second, TurboFan takes more time than its code saves.
 */
export function postponeTurboFan(): () => void {
  // Without the first flag, Maglev's code would not count its calls, and so would never be optimized further.
  setFlagsFromString('--force-emit-interrupt-budget-checks --no-turbofan');
  return () => setFlagsFromString('--turbofan --no-force-emit-interrupt-budget-checks');
}
