import { Worker } from 'node:worker_threads';
import { entryFile } from '../../../support/package-files.ts';
import { SERVICE_PROGRAMS } from '../../support/programs.ts';
import { type ClockReadings, type ProgramDisk, ProgramFailure, type ProgramProcess, type Step } from '../engine.ts';
import { type ChannelEnd, openChannel, receive, send, type WorkerData, type WorkerMessage } from './thread-channel.ts';
import type { HostOptions } from './wasi-host.ts';

/** Runs an unpatched WASI module on a worker thread. The worker only runs while the caller is blocked in `step`. */
export class WorkerProcess implements ProgramProcess {
  readonly #worker: Worker;
  readonly #channel: ChannelEnd;
  readonly #disk: ProgramDisk;
  readonly #timeoutMillis: number;
  #sync: ReturnType<ProgramDisk['sync']> | undefined;

  constructor({ disk, ...options }: HostOptions, timeoutMillis: number) {
    const [own, channel] = openChannel();
    const workerData: WorkerData = { ...options, channel };
    this.#worker = new Worker(entryFile(SERVICE_PROGRAMS.wasiWorker), {
      workerData,
      transferList: [channel.port],
      execArgv: [],
    });
    this.#worker.unref();
    this.#channel = own;
    this.#disk = disk;
    this.#timeoutMillis = timeoutMillis;
  }

  step(clocks: ClockReadings, input: string): Step {
    const deadline = performance.now() + this.#timeoutMillis;
    send(this.#channel, { clocks, input });
    for (;;) {
      const leftMillis = deadline - performance.now();
      const message = (leftMillis > 0 ? receive(this.#channel, leftMillis) : undefined) as WorkerMessage | undefined;
      if (message === undefined) {
        this.kill();
        throw new ProgramFailure(
          `the program ran for ${this.#timeoutMillis / 1000} s without waiting, so virtual time cannot advance. ` +
            'Make it block on its input or on a timer.',
        );
      }
      if (message.type === 'step') return message.step;
      if (message.type === 'failure') throw new ProgramFailure(message.message, message.stderr);
      send(this.#channel, this.#callDisk(message));
    }
  }

  kill(): void {
    void this.#worker.terminate();
  }

  #callDisk({ method, args }: Extract<WorkerMessage, { type: 'disk' }>): unknown {
    if (method === 'isDone') return this.#sync!.isDone();
    if (method !== 'sync') return Reflect.apply(Reflect.get(this.#disk, method), this.#disk, args);
    this.#sync = this.#disk.sync(...(args as string[]));
    return undefined;
  }
}
