import { hashText, mix } from './hash.ts';

const MILLION = 1_000_000;

/**
 * Stateless randomness: the same seed, label and purpose always produce the same number, regardless of earlier calls.
 * Changing one part of a plan therefore leaves unrelated parts of the run unchanged. Uses only integer arithmetic.
 */
export class KeyedRandom {
  #seed: number;

  constructor(seed: number) {
    this.#seed = mix(seed | 0, Math.floor(seed / 2 ** 32) | 0);
  }

  /** Changes the seed, and so all later decisions. */
  reseed(salt: number): void {
    this.#seed = mix(this.#seed, salt);
  }

  /** A uniform 32-bit unsigned integer. */
  bits(label: number, purpose: number): number {
    return mix(mix(this.#seed, label), purpose) >>> 0;
  }

  /** A uniform integer in [0, bound). */
  below(bound: number, label: number, purpose: number): number {
    return Math.floor((this.bits(label, purpose) / 2 ** 32) * bound);
  }

  /** True with the given probability in millionths. */
  chance(perMillion: number, label: number, purpose: number): boolean {
    return perMillion > 0 && this.below(MILLION, label, purpose) < perMillion;
  }

  /** An exponentially distributed integer with this mean, truncated at about 6.2 times the mean. */
  exponential(mean: number, label: number, purpose: number): number {
    const quantile = EXPONENTIAL_QUANTILES[this.bits(label, purpose) >>> 24] ?? 0;
    return Math.floor((mean * quantile) / 1024);
  }
}

/** The purpose of a random decision, as a hash of its name. */
export function purposeOf(name: string): number {
  return hashText(name);
}

/**
 * A table of −ln(1 − u) × 1024, at the midpoints of 256 equal steps of u. The last digits of `Math.log` may differ
 * between JavaScript engines, so the logarithm is computed with basic arithmetic, whose results IEEE 754 specifies
 * exactly.
 */
export const EXPONENTIAL_QUANTILES: Int32Array = Int32Array.from({ length: 256 }, (_, step) =>
  Math.round(1024 * -naturalLogarithm((255.5 - step) / 256)),
);

/** Computes ln(x) for 0 < x ≤ 1, by doubling x until it is in [1/2, 1] and then summing the artanh series. */
function naturalLogarithm(x: number): number {
  let halvings = 0;
  let mantissa = x;
  while (mantissa < 0.5) {
    mantissa *= 2;
    halvings++;
  }
  const z = (mantissa - 1) / (mantissa + 1);
  let power = z;
  let sum = 0;
  for (let odd = 1; odd < 40; odd += 2) {
    sum += power / odd;
    power *= z * z;
  }
  return 2 * sum - halvings * Math.LN2;
}
