import { type PrimaryBackupMessage, ProcedureStore, type RowStore } from 'capcheck/unstable/parts';
import type { Host } from 'capcheck/unstable/simulation';
import type { Config } from './config.ts';
import type { Transact, Trip } from './messages.ts';

const TRIPS = 'trips';
/** The table that maps each busy driver to their current trip. */
const BUSY = 'busy';

/**
 * A replica of the trip store, which has a fenced leader. Only the store assigns drivers, and it uses conditional
 * writes. A driver on a trip is therefore never assigned again, whatever state the ring is in.
 */
export class TripStore extends ProcedureStore<Transact> {
  readonly #host: Host;

  constructor(host: Host<PrimaryBackupMessage>, members: readonly string[], { isStandbySynchronous = true }: Config) {
    super(host, {
      group: 'trips',
      members,
      isStandbySynchronous,
      kinds: ['transact'],
      takeover: 'ringpop: trip store leader changed',
      run: (rows, message) => ({ status: 'decided', trip: this.#decide(rows, message) }),
    });
    this.#host = host;
  }

  #decide(rows: RowStore, { procedure, trip, drivers }: Transact): Trip | null {
    const known = rows.get<Trip>(TRIPS, trip);
    this.#verifyTrip(rows, trip, known);
    if (procedure === 'trip') return known ?? null;
    if (known !== undefined && (procedure === 'dispatch' || known.status === 'ended')) {
      // Rewrite the row, so that a repeated request needs a majority like any other conditional write. Only lookups
      // rely on the lease alone.
      rows.put(TRIPS, trip, known);
      return known;
    }
    if (procedure === 'dispatch') return this.#assign(rows, trip, drivers);
    const ended: Trip = { trip, driver: known?.driver ?? null, status: 'ended' };
    rows.put(TRIPS, trip, ended);
    if (ended.driver !== null) this.release(rows, ended.driver);
    return ended;
  }

  protected release(rows: RowStore, driver: string): void {
    rows.delete(BUSY, driver);
  }

  /** Whether a driver may be assigned. This is the condition in the conditional write. */
  protected isFree(rows: RowStore, driver: string): boolean {
    return rows.get(BUSY, driver) === undefined;
  }

  #assign(rows: RowStore, trip: string, drivers: readonly string[]): Trip {
    const driver = drivers.find((name) => this.isFree(rows, name)) ?? null;
    this.#verifyChoice(rows, drivers, driver);
    const assigned: Trip = { trip, driver, status: driver === null ? 'unmatched' : 'under-way' };
    rows.put(TRIPS, trip, assigned);
    if (driver !== null) rows.put(BUSY, driver, trip);
    return assigned;
  }

  #verifyChoice(rows: RowStore, drivers: readonly string[], driver: string | null): void {
    this.#host.sometimes('ringpop: the store refused a busy driver', driver !== (drivers[0] ?? null));
    for (const name of drivers) {
      const current = rows.get<string>(BUSY, name);
      this.#host.always(
        current === undefined || rows.get<Trip>(TRIPS, current)?.driver === name,
        "a busy driver's trip names that driver",
        () => ({ current, name }),
      );
    }
  }

  #verifyTrip(rows: RowStore, trip: string, known: Trip | undefined): void {
    if (known !== undefined && known.driver !== null) {
      const isBusy = rows.get(BUSY, known.driver) === trip;
      this.#host.always(
        isBusy === (known.status === 'under-way'),
        'a trip holds its driver exactly while it is under way',
        () => known,
      );
    }
  }
}
