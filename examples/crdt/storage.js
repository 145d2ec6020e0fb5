import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { dirname } from 'node:path';
import * as Y from 'yjs';

/** A Yjs document whose changes are on disk before they return. The file has one update per line, in Base64. */
export function openDocument(path) {
  const doc = new Y.Doc();
  if (existsSync(path)) load(doc, path);

  const file = openSync(path, 'a');
  syncFolder(dirname(path));
  doc.on('update', (update) => {
    appendFileSync(file, `${update.toBase64()}\n`);
    fsyncSync(file);
  });
  return doc;
}

function load(doc, path) {
  const text = readFileSync(path, 'latin1');
  // A power loss can leave a part of the last line, which was never acknowledged.
  truncateSync(path, text.lastIndexOf('\n') + 1);
  doc.transact(() => {
    for (const line of text.split('\n').slice(0, -1)) Y.applyUpdate(doc, Uint8Array.fromBase64(line));
  });
}

/** A power loss can remove a new file until its folder is synced. */
function syncFolder(folder) {
  const descriptor = openSync(folder, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}
