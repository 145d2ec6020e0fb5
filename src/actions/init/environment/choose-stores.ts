import { fact, type Fact, guess, type Variables } from '../fact.ts';
import type { ComposeService } from '../sources/compose.ts';
import { STORE_KINDS, type StoreKind, storeNamed, storeOfUrl } from './store-kinds.ts';

export interface Store extends Fact<StoreKind> {
  readonly role: string;
  readonly service?: ComposeService;
  /** Paths from the root. */
  readonly schema?: Fact<readonly string[]>;
}

export interface StoreEvidence {
  readonly services: readonly ComposeService[];
  readonly env: Variables;
  /** The application's dependencies. */
  readonly packages: string;
}

const DATABASE_VARIABLE =
  /(^|_)(DB|DATABASE|SQL)(_(ENGINE|TYPE|CLIENT|DRIVER|DIALECT|CONNECTION|ADAPTER|BACKEND|UR[LI]))?$/;
export const SQLITE: RegExp = /^[\w.:-]*sqlite|^file:|\.(db|sqlite3?)$/i;

export const hostOf = ({ role, value }: Store): string => (value.isCluster ? `${role}1` : role);
export const roleOf = (name: string): string =>
  name
    .toLowerCase()
    .match(/[a-z][a-z\d]*/g)
    ?.join('-') ?? 'service';
export const databaseOf = (stores: readonly Store[]): Store | undefined =>
  stores.find(({ value }) => value.database !== undefined);

/** The stores of the test. The main database comes first, unless it is embedded in the application. */
export function chooseStores(evidence: StoreEvidence): readonly Store[] {
  const { services, env, packages } = evidence;
  const database = chooseDatabase(evidence);
  const names = Object.keys(env);
  const others = STORE_KINDS.filter((kind) => kind.user === undefined && kind !== database?.value).flatMap((kind) => {
    const declared =
      services.find(({ image }) => storeNamed(image) === kind) ??
      Object.values(env).find(({ value }) => storeOfUrl(value) === kind);
    if (declared !== undefined) return [fact(kind, declared.source)];
    const isUsed = names.some((name) => kind.variables.test(name));
    const isLikely = services.length === 0 && kind.database === undefined;
    return kind.clients.test(packages) && (isUsed || isLikely) ? [guess(kind, 'its client is a dependency')] : [];
  });
  const stores: Store[] = [];
  for (const one of [database ?? [], others].flat()) {
    const service = services.find(({ image }) => storeNamed(image) === one.value);
    // Files of the application may have the name of the service as a host.
    const role = service === undefined ? one.value.role : roleOf(service.name);
    stores.push({
      ...one,
      role: stores.some((other) => other.role === role) ? roleOf(one.value.factory) : role,
      ...(service && { service }),
    });
  }
  return stores;
}

function chooseDatabase({ services, env, packages }: StoreEvidence): Fact<StoreKind> | undefined {
  const kinds = STORE_KINDS.filter(({ database }) => database !== undefined);
  const settings = Object.entries(env).filter(([name]) => !/TEST/.test(name));
  const statements = [
    ...settings.filter(([name]) => DATABASE_VARIABLE.test(name)).map(([, one]) => one),
    ...settings.map(([, one]) => one).filter(({ value }) => storeOfUrl(value) !== undefined),
    ...kinds.flatMap((kind) =>
      services.filter(({ image }) => storeNamed(image) === kind).map(({ image, source }) => fact(image, source)),
    ),
  ];
  for (const statement of statements) {
    if (SQLITE.test(statement.value)) return undefined;
    const kind = storeOfUrl(statement.value) ?? storeNamed(statement.value);
    if (kind?.database !== undefined) return { ...statement, value: kind };
  }
  const kind = kinds.find(({ clients }) => clients.test(packages));
  return kind && guess(kind, 'its client is a dependency');
}
