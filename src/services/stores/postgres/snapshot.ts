/** The part of an Emscripten module that has state: its linear memory and its in-memory file system. */
export interface EmscriptenModule {
  readonly HEAPU8: Uint8Array;
  readonly FS: {
    readonly root: FileNode;
    nameTable: unknown[];
    streams: ({ readonly shared: object } | null | undefined)[];
    nextInode: number;
    unlink(path: string): void;
    createDevice(folder: string, name: string, readByte: () => number): void;
  };
}

interface FileNode {
  mtime: number;
  /** The bytes of a file, or the entries of a folder. */
  contents?: Uint8Array | Record<string, FileNode> | null;
}

/**
 * Snapshots an idle module and returns a function that restores it. Restoring also resets transaction ids, object ids
 * and caches, which dropping the schema would not, so runs stay independent.
 * @param mark a small number unique to this snapshot. It becomes every file's modification time, so that restoring can
 *   skip unchanged files.
 */
export function takeSnapshot(module: EmscriptenModule, mark: number): () => void {
  const { FS } = module;
  const memory = module.HEAPU8.slice();
  const nodes = nodesBelow(FS.root).map((node) => {
    node.mtime = mark;
    const { contents, ...fields } = node;
    return { node, fields, contents: copyOf(contents) };
  });
  const { nextInode } = FS;
  const nameTable = [...FS.nameTable];
  const streams = [...FS.streams];
  // Closing a file changes its stream, and reading it changes the shared part.
  const openFiles = streams
    .flatMap((stream) => (stream ? [stream, stream.shared] : []))
    .map((part) => ({ part, saved: { ...part } }));
  return () => {
    module.HEAPU8.set(memory);
    for (const { node, fields, contents } of nodes) {
      const isIntact = ArrayBuffer.isView(contents) && node.mtime === mark;
      Object.assign(node, fields, isIntact ? {} : { contents: copyOf(contents) });
    }
    Object.assign(FS, { nextInode, nameTable: [...nameTable], streams: [...streams] });
    for (const { part, saved } of openFiles) Object.assign(part, saved);
  };
}

function nodesBelow(node: FileNode): FileNode[] {
  const { contents } = node;
  return [node, ...(!contents || ArrayBuffer.isView(contents) ? [] : Object.values(contents).flatMap(nodesBelow))];
}

function copyOf(contents: FileNode['contents']): FileNode['contents'] {
  return ArrayBuffer.isView(contents) ? contents.slice() : contents && { ...contents };
}
