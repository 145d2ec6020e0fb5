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
