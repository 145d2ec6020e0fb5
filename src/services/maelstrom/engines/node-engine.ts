// Runs a JavaScript or TypeScript program on the host that `node()` uses. It needs the thread of a `RunThread`.
import { env } from 'node:process';
import { Readable } from 'node:stream';
import type { Simulation } from '../../../simulation/simulation.ts';
import { limitNamed } from '../../definition/limits.ts';
import { HOME, type OutputStream } from '../../definition/nodes/node-implementation.ts';
import { NotSimulatedError } from '../../definition/tests/service-error.ts';
import type { Engine, HostedPlace, ProgramProcess, ProgramSpec, StepResult } from '../../hosts/engine.ts';
import { BootedMachine } from '../../hosts/node/process/machine.ts';
import { NodeProcess } from '../../hosts/node/process/node-process.ts';
import { FIRST_PID, ProcessManager } from '../../hosts/node/process/process-manager.ts';
import { TcpStack } from '../../hosts/tcp/stack.ts';
import { usedVariables } from '../../simulated/test-process.ts';

/** The limits of this host that can break a program or its replay, and that the other engines don't have. */
const DECISIVE_LIMITS: readonly string[] = ['node-openssl-random', 'node-system-files'];
const NO_OUTPUT: StepResult = { stdout: '', stderr: '', wakeMicros: Infinity };

const usedKeys = new WeakMap<Simulation, Set<number>>();

/** One process with a machine of its own. Its timers and its disk are kernel events, so it reports after each event. */
class HostedProcess extends BootedMachine implements ProgramProcess {
  readonly #place: HostedPlace;
  readonly #stdin = new Readable({ read: () => undefined });
  readonly #process: NodeProcess;
  #result = NO_OUTPUT;

  constructor({ path, args }: ProgramSpec, place: HostedPlace) {
    const { simulation, node, host } = place;
    if (!usedKeys.has(simulation)) usedKeys.set(simulation, new Set());
    super(host, {
      kernel: simulation.kernel,
      node,
      tcp: new TcpStack(simulation, node, new Map(), new Map()),
      processes: new ProcessManager(() => undefined),
      logs: undefined,
      isInterrupted: false,
      findsSources: () => false,
      usedKeys: usedKeys.get(simulation)!,
      limits: new Set(),
      recordsEffects: false,
      workMicros: 0,
      onOutput: undefined,
    });
    this.#place = place;
    this.tcp.onSend = () => this.#lacks('the network');
    const variables = { ...env, HOME, TMPDIR: '/tmp', CAPCHECK_DATA: HOME };
    const inherited = { variables, onUse: (name: string): void => void usedVariables.add(name) };
    const options = { entry: path, args, cwd: HOME, inherited, stdin: this.#stdin };
    this.#process = new NodeProcess(
      this,
      options,
      FIRST_PID,
      ({ code }) => (this.#result = { ...this.#result, exit: code }),
    );
    // The open input keeps the process alive.
    this.#process.handles.add(this.#stdin);
  }

  step(_clocks: unknown, input: string): StepResult {
    this.runEvent(() => this.#process.enter(() => this.#stdin.push(input)));
    return NO_OUTPUT;
  }

  kill(): void {
    this.stop('crash');
  }

  override runEvent(action: () => void): void {
    super.runEvent(action);
    const result = this.#result;
    this.#result = NO_OUTPUT;
    if (result !== NO_OUTPUT) this.#place.onResult(result);
  }

  override log(stream: OutputStream, text: string): void {
    this.#place.onOutput(stream, text);
    this.#result = { ...this.#result, [stream]: this.#result[stream] + text };
  }

  override noteLimit(name: string): void {
    if (DECISIVE_LIMITS.includes(name)) this.#lacks(limitNamed(name).feature);
    else this.#result = { ...this.#result, limits: [...(this.#result.limits ?? []), name] };
  }

  #lacks(feature: string): void {
    this.fail(new NotSimulatedError(`${this.host.name} uses ${feature}.`));
  }
}

export function openNodeEngine(program: ProgramSpec): Engine {
  return { name: 'node', isExact: true, hasDisk: true, start: ({ place }) => new HostedProcess(program, place) };
}
