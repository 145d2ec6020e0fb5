import { defineSystem } from '../../src/definition/systems/define-system.ts';
import type { System } from '../../src/definition/systems/system.ts';
import type { Host } from '../../src/simulation/host.ts';
import type { Message } from '../../src/simulation/request.ts';
import type { Task } from '../../src/simulation/task.ts';
import { REGISTER } from './register-system.ts';

// Captured before a run begins, to bypass its guards: only a second process can detect the leak.
const readHighResolutionTime = process.hrtime.bigint;
const drawAnything = Math.random;
const LEAK_MICROS = 1_000_000;
/** Outlives the run: contains the nodes of all earlier runs in this process. */
const everyoneSeen = new Set<string>();

const PLACE = { rack: 'r', zone: 'z', region: 'eu' };

/** The register system with one more node, which after a second does something forbidden. */
function leaky(name: string, leak: (host: Host<Message>, seed: string) => void): System {
  return defineSystem({
    ...REGISTER.definition,
    name,
    build(simulation, plan) {
      REGISTER.build(simulation, plan);
      const seed = plan.operations.map(({ thinkMicros }) => thinkMicros).join();
      simulation.addNode('leak', PLACE, 'client', (host) => ({
        start: () =>
          void host.spawn(
            'leak',
            later(host, () => leak(host, seed)),
          ),
        receive: () => undefined,
      }));
    },
  });
}

function* later(host: Host<Message>, leak: () => void): Task<void> {
  yield* host.sleep(LEAK_MICROS);
  leak();
}

/** One system for each kind of leak, and one without. */
export const systems: readonly System[] = [
  leaky('tight', () => undefined),
  leaky('clock', (host) => host.observe('clock', String(readHighResolutionTime()))),
  leaky('random', (host) => host.observe('random', drawAnything())),
  leaky('locale', (host) => host.observe('locale', (1.5).toLocaleString())),
  leaky('iteration', (host, seed) => {
    everyoneSeen.add(seed);
    for (const name of everyoneSeen) host.send('s1', { kind: `hello from ${name}` });
  }),
  leaky('promise', (host) => {
    void Promise.resolve().then(() => host.observe('promise', null));
  }),
];
