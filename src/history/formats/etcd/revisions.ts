// Every response names the store's revision, and every change raises that by one. So the responses tell what each key
// was like at each revision, except where a request without a response may have changed it.
import { partitionPoint } from '../../../support/binary-search.ts';
import { type EtcdAction, type EtcdRequest, type EtcdRow, isEtcdChange, performedBy } from './requests.ts';

/** A key after a change. A missing key has the revision and version 0. */
export interface EtcdKey {
  /** The revision of its last put. */
  readonly revision: number;
  /** The number of puts since it was created; undefined if that is unknown. */
  readonly version: number | undefined;
  readonly value?: unknown;
  /** 0 for none; undefined if it is unknown. */
  readonly lease?: unknown;
}

/** What is known about a key at some revision: its last known change, and what may have followed that. */
export interface KeyKnowledge extends EtcdKey {
  readonly mayBePut: boolean;
  readonly mayBeDeleted: boolean;
}

interface KeyChange extends EtcdKey {
  readonly at: number;
}

/** A change whose revision is known. */
interface DatedAction {
  readonly at: number;
  readonly action: EtcdAction;
}

const MISSING: KeyChange = { at: 0, revision: 0, version: 0, lease: 0 };
/** The revision of an empty store. */
export const FIRST_REVISION = 1;

/** The state that a put or a delete leaves. */
export function keyAfter(action: EtcdAction, revision: number, before: KeyKnowledge): EtcdKey {
  if (action.type !== 'put') return MISSING;
  const version = isCertain(before) && before.version !== undefined ? before.version + 1 : undefined;
  return { revision, version, value: action.value, lease: action.lease };
}

export function isCertain({ mayBePut, mayBeDeleted }: KeyKnowledge): boolean {
  return !mayBePut && !mayBeDeleted;
}

/** The past of all keys, as far as the responses show it. */
export class EtcdRevisions {
  /** All keys that some request may have changed. */
  readonly keys: readonly string[];
  /** The revisions that acknowledged transactions made, in ascending order. */
  readonly #acknowledged: readonly number[];
  readonly #leased = new Map<unknown, Set<string>>();
  /** The first revision at which each lease was certainly revoked. */
  readonly #revoked = new Map<unknown, number>();
  readonly #undated: ReadonlyMap<string, readonly EtcdAction[]>;
  readonly #changes = new Map<string, KeyChange[]>();

  constructor(requests: readonly EtcdRequest[]) {
    for (const { onSuccess, onFailure, revokes, response } of requests) {
      for (const action of [...onSuccess, ...onFailure])
        if (action.type === 'put' && action.lease !== 0)
          this.#leased.set(action.lease, (this.#leased.get(action.lease) ?? new Set<string>()).add(action.key));
      if (revokes !== undefined && response?.revision !== undefined)
        this.#revoked.set(revokes, Math.min(response.revision, this.revokedAt(revokes)));
    }
    this.#undated = Map.groupBy(
      requests.flatMap((request) => this.undatedChangesOf(request)),
      ({ key }) => key,
    );
    const dated = requests.flatMap((request): readonly DatedAction[] => {
      const at = request.response?.revision;
      const changes = performedBy(request).filter(isEtcdChange);
      return at === undefined ? [] : changes.map(({ action }) => ({ at, action }));
    });
    this.#acknowledged = [...new Set(dated.map(({ at }) => at))].sort((a, b) => a - b);
    const rows = requests.flatMap(performedBy).flatMap(({ result }) => result.rows);
    const sightings = Map.groupBy(rows, ({ key, revision }) => `${revision} ${key}`);
    const seen = [...sightings.values()].flatMap((alike) => this.#putBehind(alike));
    for (const { at, action } of [...dated, ...seen].sort((a, b) => a.at - b.at)) {
      const after = keyAfter(action, at, this.keyAt(action.key, at, at - 1));
      const version = after.version ?? sightings.get(`${at} ${action.key}`)?.[0]?.version;
      if (!this.#changes.has(action.key)) this.#changes.set(action.key, []);
      this.#changes.get(action.key)!.push({ ...after, version, at });
    }
    this.keys = [...new Set([...this.#changes.keys(), ...this.#undated.keys()])];
  }

  /** The changes that a request may have made at a revision that its response doesn't tell. */
  undatedChangesOf(request: EtcdRequest): readonly EtcdAction[] {
    const { conditions, onSuccess, onFailure, revokes, response } = request;
    // The response to a revocation doesn't say which keys its lease still had, or whether it had any.
    if (revokes !== undefined) return [...(this.#leased.get(revokes) ?? [])].map((key) => ({ type: 'delete', key }));
    if (response === undefined)
      return [...onSuccess, ...(conditions.length > 0 ? onFailure : [])].filter(({ type }) => type !== 'range');
    const changes = response.revision === undefined ? performedBy(request).filter(isEtcdChange) : [];
    return changes.map(({ action }) => action);
  }

  /** Dates a put that got no response, by the rows that show it. */
  #putBehind(alike: readonly EtcdRow[]): readonly DatedAction[] {
    // A list of keys has empty values.
    const { key, revision: at, value } = alike.find((row) => row.value !== '') ?? alike[0]!;
    if (at === undefined || !this.isGap(at)) return [];
    const [action, another] = (this.#undated.get(key) ?? []).filter(
      (one) => one.type === 'put' && (value === '' || one.value === value),
    );
    if (action === undefined) return [];
    return [{ at, action: another === undefined ? action : { type: 'put', key, value, lease: undefined } }];
  }

  /** The number of revisions up to this one that no acknowledged transaction made. */
  gapsUpTo(revision: number): number {
    const made = partitionPoint(0, this.#acknowledged.length, (i) => this.#acknowledged[i]! <= revision);
    return Math.max(0, revision - FIRST_REVISION - made);
  }

  isGap(revision: number): boolean {
    return this.gapsUpTo(revision) > this.gapsUpTo(revision - 1);
  }

  /** The deletes of a revocation: those whose key is certainly gone at its revision, and those that may have happened. */
  deletesOf(request: EtcdRequest): Readonly<Record<'certain' | 'possible', readonly EtcdAction[]>> {
    const all = request.revokes === undefined ? [] : this.undatedChangesOf(request);
    const revision = request.response?.revision;
    if (revision === undefined) return { certain: [], possible: all };
    const certain: EtcdAction[] = [];
    const possible: EtcdAction[] = [];
    for (const action of this.isGap(revision) ? all : []) {
      const { lease, mayBePut } = this.keyAt(action.key, revision);
      if (mayBePut || lease === undefined) possible.push(action);
      else if (lease === request.revokes) certain.push(action);
    }
    return { certain, possible };
  }

  /** Infinity if no response shows that the lease was revoked. */
  revokedAt(lease: unknown): number {
    return this.#revoked.get(lease) ?? Infinity;
  }

  /** @param doubtUntil the last revision at which an unknown change counts */
  keyAt(key: string, revision: number, doubtUntil: number = revision): KeyKnowledge {
    const changes = this.#changes.get(key) ?? [];
    const last = changes[partitionPoint(0, changes.length, (i) => changes[i]!.at <= revision) - 1] ?? MISSING;
    const possible = this.gapsUpTo(doubtUntil) > this.gapsUpTo(last.at) ? (this.#undated.get(key) ?? []) : [];
    const mayBe = (type: EtcdAction['type']): boolean => possible.some((action) => action.type === type);
    return { ...last, mayBePut: mayBe('put'), mayBeDeleted: mayBe('delete') };
  }
}
