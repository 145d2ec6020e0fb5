import type { Texts } from '../fact.ts';

/** The values of a nested configuration by their paths, such as `server.port`, in lower case. */
export function flattenConfig(value: unknown, path: readonly string[] = []): Texts {
  if (value === null || value === undefined) return {};
  if (typeof value !== 'object' || Array.isArray(value))
    return { [path.join('.').toLowerCase()]: [value].flat().map(String).join(',').trim() };
  return Object.assign(
    {},
    ...Object.entries(value).map(([key, inner]) => flattenConfig(inner, [...path, key])),
  ) as Texts;
}
