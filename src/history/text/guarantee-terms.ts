import { counterWords, durationText } from './plain-text.ts';

/** The evidence and limits behind a guarantee's verdict. */
export interface GuaranteeTerms {
  readonly evidence?: string | undefined;
  readonly parameters?: Readonly<Record<string, number | boolean>> | undefined;
}

/** The evidence and the parameters of a guarantee: `white-box; settle 3 s, lease margin 1.5`. */
export function termsText({ evidence, parameters = {} }: GuaranteeTerms): string {
  const limits = Object.entries(parameters).map(([name, value]) => parameterText(name, value));
  return [evidence, limits.join(', ')].filter(Boolean).join('; ');
}

/** Formats a parameter, taking its unit from the end of its name, as in `settleMicros`. */
function parameterText(name: string, value: number | boolean): string {
  const [, what = name, unit] = /^(.+)(Micros|Nanos|Percent)$/.exec(name) ?? [];
  if (unit === undefined) return `${counterWords(name)} ${value}`;
  const amount = unit === 'Percent' ? `${value} %` : durationText(Number(value) / (unit === 'Nanos' ? 1000 : 1));
  return `${counterWords(what)} ${amount}`;
}
