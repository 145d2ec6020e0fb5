import { assertRule, type RandomInt, type DiskFile, type FileSystemName } from '../../../simulation/disk-files.ts';

export interface DirectoryEntry {
  readonly folder: DiskFile;
  readonly name: string;
}

/**
 * A change to directory entries: a creation (only `to`), a removal (only `from`) or a rename (both). A power loss never
 * applies a change partially.
 */
export interface NameChange {
  readonly from?: DirectoryEntry | undefined;
  readonly to?: DirectoryEntry | undefined;
  /** The file being moved, and any file that it replaces. */
  readonly files: readonly DiskFile[];
  readonly deletesFolder: boolean;
  /** Reverts the change. Later changes to the same names and files are always reverted first. */
  undo(): void;
}

export interface UnsyncedName extends NameChange {
  /** The change's sequence number among all changes to the disk, and the time at which it was made. */
  readonly order: number;
  readonly micros: number;
}

export const entriesOf = ({ from, to }: NameChange): readonly DirectoryEntry[] => [from ?? [], to ?? []].flat();

/** Tracks the file creations, removals and renames on a disk that are not durable yet. */
export class UnsyncedNames {
  readonly #isOrdered: boolean;
  #changes: UnsyncedName[] = [];
  /** The latest change that has become durable. */
  #keptOrder = 0;

  constructor(fileSystem: FileSystemName) {
    this.#isOrdered = fileSystem !== 'posix';
  }

  add(change: UnsyncedName): void {
    this.#changes.push(change);
  }

  get changes(): readonly UnsyncedName[] {
    return this.#changes;
  }

  /** Whether a later change has become durable before this one. */
  isOvertaken({ order }: UnsyncedName): boolean {
    return order < this.#keptOrder;
  }

  /** The files that have a new name. */
  get named(): readonly DiskFile[] {
    return this.#changes.flatMap(({ to, files }) => (to === undefined ? [] : files[0]!));
  }

  /** Whether a sync of this file or folder would make a name durable. */
  concerns(synced: DiskFile): boolean {
    return this.#changes.some((change) => this.isCovered(change, synced));
  }

  isCovered({ from, to, files }: NameChange, synced: DiskFile): boolean {
    return from?.folder === synced || to?.folder === synced || (this.#isOrdered && files.includes(synced));
  }

  /**
   * Completes a sync of `synced`. Only changes numbered up to `order` are covered, since later changes were made after
   * the sync began.
   */
  save(order: number, synced: DiskFile): void {
    if (this.concerns(synced)) this.#keep((change) => change.order <= order && this.isCovered(change, synced));
  }

  /** Undoes all changes except the saved ones and their prerequisites. Returns the undone changes. */
  loseAll(saved: ReadonlySet<UnsyncedName>): readonly UnsyncedName[] {
    this.#keep((change) => saved.has(change));
    assertRule(!this.#isOrdered || !this.#changes.some((change) => this.isOvertaken(change)), 'names survive in order');
    for (const change of this.#changes.toReversed()) change.undo();
    return this.#changes.splice(0);
  }

  /** Keeps either all changes, a random prefix, or a random half. */
  loseSome(saved: ReadonlySet<UnsyncedName>, randomInt: RandomInt): readonly UnsyncedName[] {
    const count = randomInt(this.#changes.length + 1);
    const ways = [() => true, (_: unknown, i: number) => i < count, () => randomInt(2) === 0];
    this.#keep(ways[randomInt(ways.length)]!);
    return this.loseAll(saved);
  }

  /** Makes the chosen changes durable, along with any earlier changes needed to keep the folder tree valid. */
  #keep(isChosen: (change: UnsyncedName, index: number) => boolean): void {
    const files = new Set<DiskFile>();
    const names = new Map<DiskFile, Set<string>>();
    const left: UnsyncedName[] = [];
    for (const [i, change] of [...this.#changes.entries()].reverse()) {
      const entries = entriesOf(change);
      const isNeeded =
        change.files.some((file) => files.has(file)) ||
        entries.some(({ folder, name }) => names.get(folder)?.has(name));
      if (!isNeeded && !isChosen(change, i)) {
        left.push(change);
        continue;
      }
      this.#keptOrder = Math.max(this.#keptOrder, change.order);
      // When a journalling file system commits a folder removal or a move between folders, it commits all earlier
      // changes too. An ordered file system does that for every change.
      if (this.#isOrdered || change.deletesFolder || entries[0]!.folder !== entries.at(-1)!.folder) break;
      for (const file of change.files) files.add(file);
      for (const { folder, name } of entries) names.set(folder, (names.get(folder) ?? new Set<string>()).add(name));
    }
    this.#changes = left.reverse();
  }
}
