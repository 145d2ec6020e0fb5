import { crc32 } from 'node:zlib';
import type { StallWindow, Threads, ThreadStall } from '../../../simulation/operating-system.ts';
import type { OutputStream, ProcessExit, ShutdownCause } from '../../definition/nodes/node-implementation.ts';
import { describeCallers, nameOfCall } from '../../hosts/linux/call-sites.ts';
import { encodeNumber, type SessionReport, type SupervisorMessage } from '../../hosts/linux/messages.ts';
import type { Launch, StepListener, SupervisorSession } from '../../hosts/linux/session.ts';
import type { Cancellable } from '../../hosts/node/process/context.ts';
import type { BootedMachine } from '../../hosts/node/process/machine.ts';
import type { ManagedProcess } from '../../hosts/node/process/process-manager.ts';
import type { HostDisk } from './host-disk.ts';
import { withAdvice } from './open-host.ts';
import { SocketBridge } from './socket-bridge.ts';

/**
 * Timers are rounded up to the next tick, as on older kernels, because some runtimes poll with sleeps of a few
 * microseconds.
 */
const TICK_MICROS = 1_000;
/** Shells report death by signal as this value plus the signal number. */
const SIGNALED = 128;
/**
 * The estimated CPU time that a booting program uses between two supervisor stops. Rails uses half this, and Spring
 * four times as much.
 */
const STOP_WORK_MICROS = 200;

/** As in `c/stalls.c`. */
const STALL_FLAGS = ['stallsOnce', 'watchesClock', 'sparesHousekeeping'] as const;

interface Command extends ManagedProcess {
  end(code?: number): void;
}

/** One boot of a supervised host. It steps the session whenever something arrives or a thread wakes. */
export class BootedHost implements StepListener {
  readonly #machine: BootedMachine;
  readonly #session: SupervisorSession;
  readonly #disk: HostDisk;
  readonly #sockets: SocketBridge;
  readonly #stalls: HostStalls;
  readonly #commands = new Map<number, Command>();
  readonly #output = { stdout: '', stderr: '' };
  /** Hosts that start together must read different times, because programs derive ids and seeds from the clock. */
  readonly #tickOffsetMicros: number;
  readonly #maxPauseMicros: number;
  #nextStep: { readonly micros: number; readonly timer: Cancellable } | undefined = undefined;
  #isStopped = false;

  /** @param maxPauseMicros the longest sleep that still counts as work */
  constructor(machine: BootedMachine, session: SupervisorSession, disk: HostDisk, maxPauseMicros: number) {
    this.#maxPauseMicros = maxPauseMicros;
    this.#machine = machine;
    this.#session = session;
    this.#disk = disk;
    disk.beginBoot();
    this.#sockets = new SocketBridge(machine, {
      deliver: (message) => this.#deliver(message),
      leave: (message) => session.send(message),
    });
    this.#stalls = new HostStalls(machine, session, (message) => this.#deliver(message));
    this.#tickOffsetMicros = (machine.randomBits() >>> 0) % TICK_MICROS;
    session.send({ type: 'seed', values: [machine.randomBits()] });
    machine.onStop((reason) => this.#stop(reason));
  }

  /** @param onExit called if the process exits without being terminated or killed */
  start(id: number, launch: Launch, onExit: (exit: ProcessExit) => void): ManagedProcess {
    const machine = this.#machine;
    const startMicros = machine.monotonicMicros();
    const listeners: (() => void)[] = [];
    let isTerminated = false;
    const command = {
      isAlive: true,
      uptimeMicros: () => machine.monotonicMicros() - startMicros,
      onEnd: (listener: () => void) => listeners.push(listener),
      terminate: () => {
        isTerminated = true;
        this.#deliver({ type: 'terminate', id });
      },
      end: (code?: number) => {
        command.isAlive = false;
        this.#commands.delete(id);
        if (code !== undefined && isTerminated) machine.recordShutdown({ code }, launch.cwd);
        else if (code !== undefined) onExit({ code });
        for (const listener of listeners) listener();
      },
    };
    this.#commands.set(id, command);
    this.#session.spawn(id, launch);
    this.#stepAt(this.#nextTick(startMicros));
    return command;
  }

  /** Buffers output until a line is complete, since programs may write a line in several pieces. */
  onOutput(stream: OutputStream, text: string): void {
    this.#machine.logEvent(() => `${stream} ${JSON.stringify(text)}`);
    const end = text.lastIndexOf('\n') + 1;
    if (end > 0) this.#machine.log(stream, this.#output[stream] + text.slice(0, end));
    this.#output[stream] = end > 0 ? text.slice(end) : this.#output[stream] + text;
  }

  onReport(report: SessionReport): void {
    const { type, id, values, bytes } = report;
    if (type === 'stop') return this.#machine.logEvent(() => bytes.toString());
    this.#machine.logEvent(() => `${type} ${id} (${values.join(' ')}), ${bytes.length} bytes with CRC ${crc32(bytes)}`);
    if (type === 'stall' || type === 'stall-ended') return this.#stalls.handle(report);
    if (type === 'log') return this.#machine.logs!.write(this.#machine.logs!.files[id]!, bytes);
    if (type === 'limit') return this.#machine.noteLimit(bytes.toString());
    if (this.#disk.handle(report, (message) => this.#completeSync(message))) return;
    if (type !== 'exit') return this.#sockets.handle(report);
    for (const stream of ['stdout', 'stderr'] as const) if (this.#output[stream] !== '') this.onOutput(stream, '\n');
    const [code, signal] = values;
    this.#commands.get(id)!.end(signal === 0 ? code : SIGNALED + signal);
  }

  #deliver(message: SupervisorMessage): void {
    this.#session.send(message);
    this.#stepAt(this.#machine.monotonicMicros());
  }

  /** Delivers a sync's completion at the next tick, so that one step can handle several syncs and timers. */
  #completeSync(message: SupervisorMessage): void {
    if (this.#isStopped) return;
    this.#session.send(message);
    this.#stepAt(this.#nextTick(this.#machine.monotonicMicros()));
  }

  #nextTick(micros: number): number {
    return Math.ceil((micros - this.#tickOffsetMicros) / TICK_MICROS) * TICK_MICROS + this.#tickOffsetMicros;
  }

  #stepAt(micros: number, isWork = true): void {
    if (isWork) this.#machine.expectWork(micros - this.#machine.monotonicMicros());
    if (micros >= (this.#nextStep?.micros ?? Infinity)) return;
    this.#nextStep?.timer.cancel();
    this.#nextStep = {
      micros,
      timer: this.#machine.after(micros - this.#machine.monotonicMicros(), () => this.#step()),
    };
  }

  #step(): void {
    const machine = this.#machine;
    this.#nextStep = undefined;
    this.#disk.beforeStep();
    const { stops } = this.#session;
    const wakeMicros = withAdvice(machine.host.name, () =>
      this.#session.step(machine.monotonicMicros(), machine.wallClockMicros(), this),
    );
    machine.addWork((this.#session.stops - stops) * STOP_WORK_MICROS);
    const isPause = wakeMicros - machine.monotonicMicros() < TICK_MICROS + this.#maxPauseMicros;
    this.#stepAt(this.#nextTick(wakeMicros), this.#session.isBusy || isPause);
  }

  #stop(reason: ShutdownCause): void {
    this.#isStopped = true;
    for (const stream of ['stdout', 'stderr'] as const)
      if (this.#output[stream] !== '') this.#machine.log(stream, this.#output[stream]);
    for (const command of this.#commands.values()) command.end();
    if (reason === 'end-of-run') return this.#session.close();
    this.#session.send({ type: 'kill' });
    // Ignore socket reports, since the TCP stack closes the connections itself.
    withAdvice(this.#machine.host.name, () =>
      this.#session.flush((report) => ['limit', 'hold', 'write'].includes(report.type) && this.onReport(report)),
    );
  }
}

/** The stalled threads of one boot of a supervised host. */
class HostStalls implements Threads {
  readonly #machine: BootedMachine;
  readonly #session: SupervisorSession;
  readonly #deliver: (message: SupervisorMessage) => void;
  /** By window. */
  readonly #listeners: ((stall: ThreadStall) => void)[] = [];
  /** By thread. */
  readonly #stalls = new Map<number, ThreadStall>();
  #isStopped = false;

  /** @param deliver sends a message, and runs the host */
  constructor(machine: BootedMachine, session: SupervisorSession, deliver: (message: SupervisorMessage) => void) {
    this.#machine = machine;
    this.#session = session;
    this.#deliver = deliver;
    machine.exposeThreads(this);
    machine.onStop(() => {
      this.#isStopped = true;
      for (const thread of this.#stalls.keys()) this.#end(thread);
    });
  }

  // These messages wait for the host's next step. A step of their own would change the run even if no thread stalls.
  openWindow(window: StallWindow, onStall: (stall: ThreadStall) => void): () => void {
    const id = this.#listeners.push(onStall) - 1;
    const bytes = encodeNumber(this.#machine.monotonicMicros());
    const flags = STALL_FLAGS.reduce((bits, flag, i) => (window[flag] === true ? bits | (1 << i) : bits), 0);
    this.#session.send({ type: 'open-window', id, values: [flags, window.site, window.paceMicros ?? 0], bytes });
    return () => {
      if (!this.#isStopped) this.#session.send({ type: 'close-window', id });
    };
  }

  /** For the reports `stall` and `stall-ended`. */
  handle({ type, id, values: [thread, call, site], bytes }: SessionReport): void {
    if (type === 'stall-ended') return this.#end(id);
    const [threadName, ...callers] = bytes.toString().split('\0').slice(0, -1);
    const stall: ThreadStall = {
      thread,
      threadName: threadName!,
      site: site >>> 0,
      call: nameOfCall(call),
      ...describeCallers(this.#session.root, callers),
      release: () => {
        if (this.#stalls.get(thread) !== stall) return;
        this.#end(thread);
        this.#deliver({ type: 'release-thread', id: thread });
      },
    };
    this.#stalls.set(thread, stall);
    this.#listeners[id]!(stall);
  }

  #end(thread: number): void {
    this.#stalls.get(thread)?.onEnd?.();
    this.#stalls.delete(thread);
  }
}
