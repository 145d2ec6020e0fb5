import type { Store } from '../live/store.ts';
import { importFile } from '../search/user-code.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { UsageError } from './arguments.ts';

/** Types of a store's fields. */
const FIELDS: Readonly<Record<keyof Store, { readonly type: string; readonly isRequired?: true }>> = {
  name: { type: 'string', isRequired: true },
  electionMillis: { type: 'number', isRequired: true },
  command: { type: 'function', isRequired: true },
  connect: { type: 'function', isRequired: true },
  counterpart: { type: 'string' },
  nodes: { type: 'number' },
  timeoutMillis: { type: 'number' },
  requires: { type: 'object' },
  settings: { type: 'object' },
  prepare: { type: 'function' },
  setUp: { type: 'function' },
  leader: { type: 'function' },
  promote: { type: 'function' },
};

/**
 * Loads a store from a JavaScript or TypeScript file.
 *
 * @throws UsageError for a file without a valid store; and as `importFile`
 */
export async function loadStore(path: string): Promise<Store> {
  const module = await importFile(path);
  const problem = problemOf(module['default']);
  if (problem !== undefined) throw new UsageError(`${path}: ${problem}`);
  return module['default'] as Store;
}

/** The reason why a value is not a store; undefined for a valid one. */
function problemOf(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null)
    return 'no store found; expected a default export, as in: export default defineStore({ … });';
  const store = value as Readonly<Record<string, unknown>>;
  const unknown = Object.keys(store).find((field) => !(field in FIELDS));
  if (unknown !== undefined) return new UnknownNameError('store field', unknown, Object.keys(FIELDS)).message;
  for (const [field, { type, isRequired }] of Object.entries(FIELDS)) {
    const found = typeof store[field];
    if (found !== type && (isRequired === true || found !== 'undefined'))
      return `field "${field}" of the store must be a ${type}, but is ${found}.`;
  }
  return undefined;
}
