import { inspect, isDeepStrictEqual } from 'node:util';
import type { DefinedSystem } from '../../definition/systems/definition.ts';
import { membersOf } from '../../definition/systems/overrides.ts';
import type { System } from '../../definition/systems/system.ts';
import { placeText } from '../../support/source-positions.ts';
import type { Listing, VariantChange } from './diagnosis.ts';
import { sourceOf } from './running-code.ts';

/** The fields of a property descriptor that can hold code. */
const PARTS = ['value', 'get', 'set'] as const;

/** What a variant changes: each method that it overrides, and each setting. */
export function variantChanges(system: System & Partial<DefinedSystem>, variant: string): readonly VariantChange[] {
  const overrides = (system.overridesOf?.(variant) ?? []).flatMap((override) => {
    const base = Object.getPrototypeOf(override) as typeof override;
    return membersOf(override).flatMap((member) => {
      const [own, correct] = [override, base].map(({ prototype }) => memberOf(prototype as object, member));
      return PARTS.filter((part) => own![part] !== undefined).map((part) => {
        const replaced = correct![part];
        // A bundler may have renamed the class, so prefer the name in the source.
        const name = (replaced && sourceOf(replaced)?.name) ?? `${base.name}.${String(member)}`;
        return { name, own: codeOf(own![part]), correct: codeOf(replaced) };
      });
    });
  });
  const correct = new Map(Object.entries(system.mechanismsOf?.(null) ?? {}));
  const settings = Object.entries(system.mechanismsOf?.(variant) ?? {})
    .filter(([name, value]) => !isDeepStrictEqual(value, correct.get(name)))
    .map(([name, value]) => ({ name, own: codeOf(value), correct: codeOf(correct.get(name)) }));
  return [...overrides, ...settings];
}

/** A method or accessor, which may be inherited. Reading it as a property would call a getter. */
function memberOf(
  prototype: object,
  name: string | symbol,
): Partial<Record<(typeof PARTS)[number], (value: never) => unknown>> {
  return Object.getOwnPropertyDescriptor(prototype, name) ?? memberOf(Object.getPrototypeOf(prototype) as object, name);
}

function codeOf(value: unknown): Listing | string {
  if (typeof value !== 'function') return inspect(value, { depth: null, breakLength: Infinity });
  const source = sourceOf(value);
  // Without its source file, show the function as it was compiled.
  if (source === undefined) return String(value);
  const indent = Math.min(...source.lines.map((line) => line.search(/\S/)).filter((column) => column >= 0));
  return { place: placeText(source), firstLine: source.line, lines: source.lines.map((line) => line.slice(indent)) };
}
