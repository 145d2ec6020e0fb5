import type * as Vm from 'node:vm';
import type { ProcessContext } from '../process/context.ts';
import { copyModule, noting } from './patch.ts';

/** The module `vm` of a process. A new context has built-in objects of its own, which are not patched. */
export function createVm(process: ProcessContext, real: typeof Vm): object {
  const { createContext, runInNewContext } = real;
  return copyModule(real, {
    ...noting(process, 'node-vm-context', { createContext, runInNewContext }),
    Script: class Script extends real.Script {
      override runInNewContext(...args: Parameters<Vm.Script['runInNewContext']>): unknown {
        process.machine.noteLimit('node-vm-context');
        return super.runInNewContext(...args);
      }
    },
  });
}
