import { hashText, mixHashes as mix } from 'capcheck/unstable/simulation';

const FAN_OUT_BITS = 4;
const FAN_OUT = 1 << FAN_OUT_BITS;

/** Level of the leaves; the root is level 0. */
export const LEAF_LEVEL = 2;

/**
 * A Merkle tree over keys and hashes of their contents. Replicas compare trees to find differences. Equal roots mean
 * equal contents, except with a probability of 2^-32. The shape is fixed: 256 leaves, over which keys are spread by
 * hash. A node is identified by its level and its index there.
 */
export class MerkleTree {
  /** Node hashes, indexed by level and then by position. Empty nodes may be missing. */
  readonly #levels: readonly number[][] = [[], [], []];
  readonly #keys = new Map<number, Map<string, number>>();

  /** Sets the hash of a key's content. */
  set(key: string, contentHash: number): void {
    const keyHash = hashText(key);
    const leaf = keyHash >>> (32 - FAN_OUT_BITS * LEAF_LEVEL);
    const keys = this.#keys.get(leaf) ?? new Map<string, number>();
    this.#keys.set(leaf, keys);
    const before = keys.get(key) ?? 0;
    const after = mix(keyHash, contentHash);
    keys.set(key, after);
    this.#change(leaf, before ^ after);
  }

  /** Returns the hashes of the given nodes on one level. */
  hashes(level: number, nodes: readonly number[]): readonly number[] {
    return nodes.map((node) => this.#levels[level]?.[node] ?? 0);
  }

  /** Returns the keys stored under the given leaves. */
  keysOf(leaves: readonly number[]): readonly string[] {
    return leaves.flatMap((leaf) => [...(this.#keys.get(leaf)?.keys() ?? [])]);
  }

  /**
   * Updates a leaf and its ancestors. A leaf's hash is the XOR of its entries' hashes. An inner node hashes its
   * children in order, and is 0 if all its children are 0.
   */
  #change(leaf: number, difference: number): void {
    let children = this.#levels[LEAF_LEVEL];
    if (children !== undefined) children[leaf] = (children[leaf] ?? 0) ^ difference;
    let node = leaf;
    for (let level = LEAF_LEVEL - 1; level >= 0; level--) {
      node >>>= FAN_OUT_BITS;
      const parents = this.#levels[level];
      if (children === undefined || parents === undefined) return;
      parents[node] = hashRange(children, node * FAN_OUT, FAN_OUT);
      children = parents;
    }
  }
}

function hashRange(hashes: readonly number[], from: number, length: number): number {
  let all = 0;
  let isEmpty = true;
  for (let at = from; at < from + length; at++) {
    const hash = hashes[at] ?? 0;
    if (hash !== 0) isEmpty = false;
    all = mix(all, hash);
  }
  return isEmpty ? 0 : all;
}

/** The children of a node, on the next level. */
export function childrenOf(node: number): readonly number[] {
  return Array.from({ length: FAN_OUT }, (_, i) => node * FAN_OUT + i);
}
