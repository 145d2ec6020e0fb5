// A correct etcd, which writes the records of etcd's robustness tests.
import { Random } from '../../src/workloads/random.ts';

interface Row {
  readonly Key: string;
  readonly Value: { readonly Value?: string };
  readonly ModRevision: number;
  readonly Version: number;
}

type Store = ReadonlyMap<string, Row & { readonly lease: number }>;

interface RangeRequest {
  readonly Start: string;
  readonly End: string;
  readonly Limit: number;
  readonly KeysOnly: boolean;
}

type Action =
  | { readonly Type: 'range-operation'; readonly Range: RangeRequest }
  | { readonly Type: 'put-operation'; readonly Put: Pick<Row, 'Key' | 'Value'> & { readonly LeaseID: number } }
  | { readonly Type: 'delete-operation'; readonly Delete: { readonly Key: string } };

export interface EtcdRecord {
  readonly ClientId: number;
  readonly Call: number;
  readonly Return: number;
  readonly Input: object;
  readonly Output: object;
}

interface ReportOptions {
  readonly requests: number;
  readonly keys?: number;
  /** The share of requests that get an error. Half of them take effect. */
  readonly lostPercent?: number;
  /** How many neighbours a request may overlap on each side. */
  readonly overlap?: number;
  readonly hasLeases?: boolean;
}

function rangeIn(store: Store, { Start, End, Limit, KeysOnly }: RangeRequest): object {
  const keys = [...store.keys()].filter((key) => (End === '' ? key === Start : key >= Start && key < End)).sort();
  const KVs = keys.slice(0, Limit || undefined).map((key): Row => {
    const { lease: _, ...row } = store.get(key)!;
    return KeysOnly ? { ...row, Value: {} } : row;
  });
  return { KVs, Count: keys.length };
}

/** Random requests of every kind. Each takes effect in its turn, and has a client of its own. */
export function etcdReport(seed: number, options: ReportOptions): readonly EtcdRecord[] {
  const { requests, keys: keyCount = 4, lostPercent = 0, overlap = 0, hasLeases = false } = options;
  const random = new Random(`etcd/${seed}`);
  const keys = Array.from({ length: keyCount }, (_, i) => `key${i}`);
  /** The store at each revision, from 1. */
  const past: Store[] = [new Map()];
  let lease = 1;
  let values = 0;
  const drawRange = (): RangeRequest =>
    random.percent(40)
      ? { Start: random.pick(keys), End: '', Limit: 0, KeysOnly: false }
      : { Start: random.pick(['key', ...keys]), End: 'kez', Limit: random.below(3), KeysOnly: random.percent(40) };
  const drawAction = (Key: string): Action => {
    if (random.percent(25)) return { Type: 'range-operation', Range: drawRange() };
    if (random.percent(30)) return { Type: 'delete-operation', Delete: { Key } };
    const LeaseID = hasLeases && random.percent(30) ? lease : 0;
    return { Type: 'put-operation', Put: { Key, Value: { Value: `v${values++}` }, LeaseID } };
  };
  // etcd refuses a branch that changes a key twice.
  const drawBranch = (): readonly Action[] => random.shuffle(keys).slice(0, random.below(3)).map(drawAction);

  function transact(store: Map<string, Row & { lease: number }>): readonly [object, object, boolean] {
    const Conditions = Array.from({ length: random.pick([0, 0, 1, 1, 2]) }, () => {
      const Key = random.pick(keys);
      const row = past.at(-1 - random.pick([0, 0, 2]))?.get(Key);
      const byVersion = random.percent(50);
      const [ExpectedRevision = 0, ExpectedVersion = 0] = byVersion ? [0, row?.Version] : [row?.ModRevision, 0];
      return { Key, ExpectedRevision, ExpectedVersion };
    });
    const Failure = Conditions.some(({ Key, ExpectedRevision, ExpectedVersion }) => {
      const { ModRevision = 0, Version = 0 } = store.get(Key) ?? {};
      return ExpectedVersion > 0 ? Version !== ExpectedVersion : ModRevision !== ExpectedRevision;
    });
    const Txn = { Conditions, OperationsOnSuccess: drawBranch(), OperationsOnFailure: drawBranch() };
    let isChanged = false;
    const Results = (Failure ? Txn.OperationsOnFailure : Txn.OperationsOnSuccess).map((action) => {
      const empty = { KVs: null, Count: 0, Deleted: 0 };
      if (action.Type === 'range-operation') return { ...empty, ...rangeIn(store, action.Range) };
      if (action.Type === 'delete-operation') {
        const Deleted = Number(store.delete(action.Delete.Key));
        isChanged ||= Deleted > 0;
        return { ...empty, Deleted };
      }
      const { Key, Value, LeaseID } = action.Put;
      const Version = (store.get(Key)?.Version ?? 0) + 1;
      store.set(Key, { Key, Value, ModRevision: past.length + 1, Version, lease: LeaseID });
      isChanged = true;
      return empty;
    });
    return [{ Type: 'txn', Txn }, { Txn: { Failure, Results } }, isChanged];
  }

  function serve(store: Map<string, Row & { lease: number }>): readonly [object, object, boolean] {
    if (hasLeases && random.percent(10)) {
      const LeaseID = lease++;
      const leased = [...store.values()].filter((row) => row.lease === LeaseID);
      for (const { Key } of leased) store.delete(Key);
      return [{ Type: 'leaseRevoke', LeaseRevoke: { LeaseID } }, { LeaseRevoke: {} }, leased.length > 0];
    }
    if (random.percent(65)) return transact(store);
    const Range = { ...drawRange(), Revision: random.percent(25) ? 1 + random.below(past.length) : 0 };
    return [{ Type: 'range', Range }, { Range: rangeIn(past[Range.Revision - 1] ?? store, Range) }, false];
  }

  return Array.from({ length: requests }, (_, i) => {
    const store = new Map(past.at(-1));
    const [input, output, isChanged] = serve(store);
    const isLost = random.percent(lostPercent);
    if (isChanged && (!isLost || random.percent(50))) past.push(store);
    const at = 1000 + 10 * i;
    return {
      ClientId: i,
      Call: at - 1 - random.below(1 + 10 * overlap),
      Return: at + 1 + random.below(1 + 10 * overlap),
      Input: { Txn: null, ...input },
      Output: isLost ? { Error: 'timeout' } : { ...output, Revision: past.length },
    };
  });
}
