import type { Texts } from '../fact.ts';
import type { Folder } from '../folder.ts';

export interface Manifest {
  readonly name?: string;
  readonly main?: string;
  readonly scripts?: Texts;
  readonly dependencies?: Texts;
  readonly devDependencies?: Texts;
}

/** Empty if there is no such file, or if it is invalid. */
export function readManifest(folder: Folder, file: string = 'package.json'): Manifest {
  return folder.parse(file, (text) => JSON.parse(text || '{}') as Manifest | null) ?? {};
}
