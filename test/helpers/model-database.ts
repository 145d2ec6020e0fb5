// Runs two handlers of a generated service on a model of READ COMMITTED with row locks, one call at a time.
import type { CallPoint } from '../../src/services/atomicity/checker/experiment.ts';
import type { TrialCall } from '../../src/services/atomicity/checker/trial.ts';
import type { DataCall } from '../../src/services/atomicity/experiments/data-call.ts';
import type { GeneratedService, Statement } from './generated-services.ts';

type Step = { readonly statement?: Statement; readonly transaction?: number };

let transactions = 0;

class Session {
  readonly steps: Step[] = [];
  readonly seen: number[] = [];
  readonly locks = new Set<string>();
  readonly uncommitted = new Map<string, number>();
  wasBlocked = false;
  /** The turn in which its latest call was released. A blocked call keeps that turn. */
  turn = 0;
}

export class ModelDatabase {
  readonly calls: (DataCall & TrialCall)[] = [];
  readonly #rows = new Map<string, number>();
  readonly #sessions = [new Session(), new Session()];
  readonly #service: GeneratedService;
  #turn = 0;

  constructor(service: GeneratedService) {
    this.#service = service;
    for (const [i, { blocks }] of service.handlers.entries())
      for (const { isTransaction, statements } of blocks) {
        const unit = isTransaction ? { transaction: ++transactions } : {};
        this.#sessions[i]!.steps.push(
          ...statements.map((statement) => ({ ...unit, statement })),
          ...(isTransaction ? [unit] : []),
        );
      }
  }

  /** The numbers of each table. */
  get tables(): readonly string[] {
    return [0, 1, 2].map((table) => [0, 1].map((row) => this.#rows.get(`${table} ${row}`) ?? 0).join());
  }

  /** The rows and replies, and the calls that a deadlock has left undone. */
  get outcome(): string {
    const ends = this.#sessions.map(({ seen, steps }, i) => [this.#service.handlers[i]!.replies && seen, steps.length]);
    return JSON.stringify([this.tables, ends]);
  }

  /** Runs a handler until it ends, waits for a lock, reaches a call, or has made a number of calls. */
  run(actor: number, until?: CallPoint | number): void {
    const { steps } = this.#sessions[actor]!;
    for (let count = 0; steps.length > 0 && count !== until; count++) {
      const call = this.#callOf(actor, steps[0]!);
      if (typeof until === 'object' && until.name === call.name && until.occurrence === call.occurrence) return;
      if (!this.#execute(actor, call)) return;
    }
  }

  finish(first: number): void {
    for (let turn = 0; turn < 6; turn++) this.run((first + turn) % 2);
  }

  #callOf(actor: number, { statement, transaction }: Step): DataCall & TrialCall {
    const { verb = 'commit', table } = statement ?? {};
    const kind = verb === 'commit' ? verb : ['read', 'lock', 'check'].includes(verb) ? 'read' : 'write';
    const name = `${verb} ${table}`;
    const tables = verb === 'copy' || verb === 'commit' ? [] : [`t${table}`];
    return {
      from: 'api',
      to: 'db',
      connection: actor,
      actor,
      turn: this.#turn + 1,
      name,
      text: name,
      kind,
      reads: tables,
      writes: kind === 'write' ? tables : [],
      runsCode: verb === 'copy' || (kind === 'write' && table === 2 && this.#service.hasTrigger),
      occurrence: this.calls.filter((call) => call.actor === actor && call.name === name).length,
      reply: { text: '', rows: 1 },
      ...(verb === 'lock' && { locks: true }),
      ...(transaction && { transaction }),
    };
  }

  #execute(actor: number, call: DataCall & TrialCall): boolean {
    const session = this.#sessions[actor]!;
    const { steps, seen, locks, uncommitted, wasBlocked } = session;
    const { statement, transaction } = steps[0]!;
    const { verb, table = 0, row, value = 0 } = statement ?? {};
    const fires = call.kind === 'write' && table === 2 && this.#service.hasTrigger;
    const needed =
      call.kind === 'write' || call.locks ? [table, ...(fires ? [1] : [])].map((one) => `${one} ${row}`) : [];
    if (!wasBlocked) session.turn = ++this.#turn;
    session.wasBlocked = needed.some((key) => this.#sessions[1 - actor]!.locks.has(key));
    if (session.wasBlocked) return false;
    for (const key of needed) locks.add(key);
    steps.shift();
    const read = (from: number): number => uncommitted.get(`${from} ${row}`) ?? this.#rows.get(`${from} ${row}`) ?? 0;
    const bases: Record<string, number> = {
      set: 0,
      add: read(table),
      store: seen.at(-1) ?? 0,
      copy: read((table + 1) % 3),
    };
    if (call.kind === 'read') seen.push(read(table));
    if (call.kind === 'write') uncommitted.set(`${table} ${row}`, bases[verb!]! + value);
    if (fires) uncommitted.set(`1 ${row}`, read(1) + read(0));
    if (verb === 'check' && read(table) !== value) steps.splice(0, Infinity, ...(transaction ? [{ transaction }] : []));
    const reply = { text: '', rows: 1, checksum: call.kind === 'read' ? read(table) : 0 };
    this.calls.push({ ...call, turn: session.turn, reply, ...(wasBlocked && { fate: 'blocked' }) });
    if (transaction !== undefined && statement !== undefined) return true;
    for (const [key, number] of uncommitted) this.#rows.set(key, number);
    uncommitted.clear();
    locks.clear();
    return true;
  }
}
