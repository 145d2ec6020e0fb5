// A runner of your own. This one calls a class in the same process, in virtual time; it could as well drive a simulator
// or a test cluster. Try: npx capcheck run examples/runner.ts --faults crash
import { defineSystem, historyFrom, type OperationRecord, type Runner, workloads } from 'capcheck';

/** The system under test. Its bug: it acknowledges a write at once, and saves it only at the next operation. */
class Register {
  #value: unknown;
  readonly #disk: { value: unknown };

  constructor(disk: { value: unknown }) {
    this.#disk = disk;
    this.#value = disk.value;
  }

  async perform(f: string, value: unknown): Promise<unknown> {
    this.#disk.value = this.#value;
    if (f === 'write') this.#value = value;
    return this.#value;
  }
}

const runner: Runner = {
  replay: 'exact',
  supports: (kind) => kind === 'crash' || 'this runner can only crash its server',

  async run(plan, { system: { phases } }) {
    const records: OperationRecord[] = [];
    const events: { micros: number; action: (record: (entry: OperationRecord) => void) => unknown }[] = [];
    const disk = { value: null };
    let server = new Register(disk);
    let crashes = 0;

    for (const { id, atMicros, durationMicros } of plan.faults) {
      const entry = { process: 'nemesis', type: 'info', value: { fault: id, targets: ['n1'] } } as const;
      events.push(
        {
          micros: atMicros,
          action(record) {
            crashes++;
            record({ ...entry, f: 'start-crash' });
          },
        },
        {
          micros: Math.min(atMicros + durationMicros, phases.healMicros),
          action(record) {
            crashes--;
            server = new Register(disk);
            record({ ...entry, f: 'stop-crash' });
          },
        },
      );
    }

    for (const [process, { name }] of plan.topology.clients.entries()) {
      let micros = 0;
      for (const { phase, thinkMicros, f, value } of plan.operations.filter(({ client }) => client === name)) {
        micros = Math.max(micros + thinkMicros, phase === 'final' ? phases.finalMicros : 0);
        events.push({
          micros,
          async action(record) {
            record({ process, type: 'invoke', f, value });
            if (crashes > 0) record({ process, type: 'fail', f, value, error: 'connection refused' });
            else record({ process, type: 'ok', f, value: await server.perform(f, value) });
          },
        });
      }
    }

    for (const { micros, action } of events.sort((a, b) => a.micros - b.micros))
      await action((entry) => records.push({ ...entry, time: 1000 * micros + records.length }));
    return { history: historyFrom(records) };
  },
};

export default defineSystem({ name: 'saves-late', workload: workloads.register(), runner });
