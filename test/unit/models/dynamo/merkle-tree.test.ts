import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { childrenOf, LEAF_LEVEL, MerkleTree } from '../../../../src/models/dynamo/servers/merkle-tree.ts';

const anyContents = fc.dictionary(fc.string({ maxLength: 6 }), fc.integer(), { maxKeys: 30 });

function treeOf(contents: Readonly<Record<string, number>>): MerkleTree {
  const tree = new MerkleTree();
  for (const [key, hash] of Object.entries(contents)) tree.set(key, hash);
  return tree;
}

function rootOf(tree: MerkleTree): number | undefined {
  return tree.hashes(0, [0])[0];
}

/** Walks down where two trees differ, as two servers do, and names the keys below. */
function differingKeys(a: MerkleTree, b: MerkleTree): readonly string[] {
  let nodes: readonly number[] = [0];
  for (let level = 0; level <= LEAF_LEVEL; level++) {
    const [ofA, ofB] = [a.hashes(level, nodes), b.hashes(level, nodes)];
    const differing = nodes.filter((_, i) => ofA[i] !== ofB[i]);
    nodes = level === LEAF_LEVEL ? differing : differing.flatMap((node) => childrenOf(node));
  }
  return [...new Set([...a.keysOf(nodes), ...b.keysOf(nodes)])];
}

describe('MerkleTree', () => {
  test('has equal roots for equal contents, however they came about', async () => {
    await fc.assert(
      fc.property(anyContents, (contents) => {
        const entries = Object.entries(contents);
        const other = new MerkleTree();
        for (const [key] of entries) other.set(key, 1);
        for (const [key, hash] of entries.reverse()) other.set(key, hash);
        expect(rootOf(other)).toBe(rootOf(treeOf(contents)));
      }),
    );
  });

  test('finds every key that differs, and none when nothing does', async () => {
    await fc.assert(
      fc.property(anyContents, anyContents, (a, b) => {
        const differing = [...new Set([...Object.keys(a), ...Object.keys(b)])].filter((key) => a[key] !== b[key]);
        const found = differingKeys(treeOf(a), treeOf(b));
        expect(found).toEqual(expect.arrayContaining(differing));
        if (differing.length === 0) expect(found).toEqual([]);
        else expect(rootOf(treeOf(a))).not.toBe(rootOf(treeOf(b)));
      }),
    );
  });

  test('has no hash while it is empty', () => {
    expect(rootOf(new MerkleTree())).toBe(0);
    expect(rootOf(treeOf({ key: 5 }))).not.toBe(0);
  });
});
