import { PROBE } from '../../checkers/recovery/probes.ts';
import { RETRY_MICROS } from '../../checkers/recovery/recovery.ts';
import type { Host } from '../../simulation/host.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Task } from '../../simulation/task.ts';
import type { Completion, PlannedOperation } from '../../workloads/planned-operation.ts';
import { type ProbeOptions, RecoveryProbes } from './recovery-probes.ts';

/** Performs an operation without recording it. If `host` is given, the client's first `pick` returns it. */
type Perform = (operation: PlannedOperation, host: string | undefined) => Task<Completion>;

/** Called with each client completion, and the first host that the operation picked. */
export type CompletionListener = (operation: PlannedOperation, completion: Completion, host?: string) => void;

/** Performs the `RecoveryProbes` of a run on the kernel, one at a time. */
export class SimulatedProbes {
  readonly #simulation: Simulation;
  readonly #probes: RecoveryProbes;
  readonly #names: readonly string[];
  readonly #clients: { readonly host: Host; readonly perform: Perform }[] = [];
  #isRunning = false;

  constructor(simulation: Simulation, options: Omit<ProbeOptions, 'onResult'>) {
    this.#simulation = simulation;
    this.#names = options.plan.topology.clients.map(({ name }) => name);
    this.#probes = new RecoveryProbes({
      ...options,
      onResult: (client, result) => simulation.recorder.observe(client, PROBE, result),
    });
  }

  addClient(host: Host, perform: Perform): CompletionListener {
    const client = this.#names.indexOf(host.name);
    this.#clients[client] = { host, perform };
    return (operation, completion, picked) =>
      this.#probes.completed({ client, host: picked }, operation, completion, operation.phase === 'final');
  }

  /** Begins the probes, unless the run has not reached its final phase or a client is still busy. */
  start(onEnd?: () => void): void {
    const { kernel, nodes, recorder } = this.#simulation;
    const find = (name: string) => recorder.operations.find(({ process, f }) => process === 'nemesis' && f === name);
    if (find('final') === undefined || nodes.some(({ program }) => program?.isBusy?.() === true)) return onEnd?.();
    const attempts = this.#probes.attempts(find('setup')?.value);
    const advance = (next: ReturnType<typeof attempts.next>): void => {
      this.#isRunning = next.done !== true;
      if (next.done === true) return onEnd?.();
      const { client, host: picked, call, repetition } = next.value;
      const { host, perform } = this.#clients[client]!;
      function* attempt(): Task<void> {
        advance(attempts.next(yield* perform({ ...call, client: host.name, phase: 'chaos', thinkMicros: 0 }, picked)));
      }
      const node = this.#simulation.nodeNamed(host.name);
      kernel.scheduleTimer(node, repetition > 0 ? RETRY_MICROS : 0, call.id, () => void host.spawn('probe', attempt()));
    };
    advance(attempts.next());
  }

  /** Simulates until the probes have ended, or no event is left. */
  finish(): void {
    const { kernel } = this.#simulation;
    while (this.#isRunning && kernel.nextEventMicros < Infinity) kernel.runUntil(kernel.nextEventMicros);
  }
}
