import { STORE_NAMES, storeEntry } from './stores/catalogue.ts';
import { PRELOAD, SERVICE_PROGRAMS } from './support/programs.ts';

const { tlsFront, libraryServer, paymentProvider, jitiRegister, ...others } = SERVICE_PROGRAMS;

/** The entry points that this folder adds to the build, by the way in which they are bundled. */
export const SERVICE_ENTRIES: Readonly<Record<'shared' | 'standalone' | 'commonJs', readonly string[]>> = {
  shared: [...Object.values(others), ...STORE_NAMES.map(storeEntry)],
  standalone: [tlsFront, libraryServer, paymentProvider, jitiRegister],
  commonJs: [PRELOAD],
};
