// Keys that their issuers mark with a prefix, so that they can be recognized without a name. Most need no entry of their
// own: whoever issues them, they are a short prefix, a separator and a long random part.
import type { NamedValue } from './secret-names.ts';

/** The keys that the general rule would miss, because they have no separator, or may be short or hexadecimal. */
const FORMATS: Readonly<Record<string, RegExp>> = {
  Stripe: /(?:[sr]k_(?:live|test|prod|org)|whsec)_[\w+/=]{8,}/,
  GitHub: /(?:gh[pousr]|github_pat)_\w{16,}/,
  GitLab: /(?:gl(?:pat|dt|rt|ptt|cbt|oas|ffct|ft|imt|soat)-|GR1348941)[\w-]{16,}(?:\.\w+)*/,
  Slack: /(?:xox[abceoprs]|xapp)-[\w-]{10,}/,
  AWS: /A(?:KIA|SIA|BIA|CCA|3T[A-Z\d])[A-Z\d]{12,}|ABSK[\w+/=]{40,}/,
  Google: /(?:AIza|GOCSPX-|ya29\.(?:[a-z]\.)?|1\/\/0)[\w-]{20,}(?:\.[\w-]+)*/,
  Azure: /[\w~.]{3}\dQ~[\w~.-]{31,}|(?<=AccountKey=)[\w+/]{40,}=*/,
  Telegram: /\d{8,10}:AA[\w-]{30,}/,
  Alibaba: /LTAI\w{20}/,
  'OpenAI and Anthropic': /sk-(?:(?:proj|svcacct|admin|ant)-[\w-]{16,}|[A-Za-z\d]{20,})/,
  'npm, Hugging Face and Groq': /(?:npm|hf|api_org|gsk)_[A-Za-z\d]{20,}/,
  PyPI: /pypi-AgE[\w-]{16,}/,
  'Docker Hub': /dckr_[po]at_[\w-]{16,}/,
  'Artifactory, ClickHouse, EasyPost and Meta': /(?:AKCp|cmVmd|4b1d(?=[\da-f]*[g-zG-Z])|EZ[AT]K|EAA[CM])[\w-]{38,}/,
  SendGrid: /SG\.[\w-]{12,}\.[\w-]{12,}/,
  'Twilio, Databricks, Postman and Cloudflare': /(?:SK|dapi|PMAK-[\da-f]{24}-|v1\.0-[\da-f]{24}-)[\da-fA-F]{32,}/,
  Shopify: /shp(?:at|ca|pa|ss)_\w{16,}/,
  Square: /sq0(?:atp|csp)-[\w-]{16,}|EAAA[\w-]{22,}/,
  DigitalOcean: /do[opr]_v1_\w{16,}/,
  Supabase: /(?:sbp|sb_secret)_[\w-]{16,}/,
  'Sentry, Grafana and Linear': /(?:(?:sntry[su]|glsa|glc|lin_api)_|eyJrIjoi)[\w+/=]{16,}/,
  Vault: /hv[sbr]\.[\w-]{20,}/,
  '1Password': /A3-[A-Z\d]{6}-[A-Z\d-]{29,}/,
  age: /AGE-SECRET-KEY-1\w{16,}/,
  'JSON Web Token': /eyJ[\w-]{8,}\.eyJ[\w-]{4,}\.[\w-]*/,
};

/** A key begins a word, or follows an escape such as `\n`, `%20` or a terminal's colour. */
const START = String.raw`(?<![A-Za-z\d](?<!\\[nrt]|%[\dA-F]{2}|[[;]\d{1,3}m))`;
const SOURCES = Object.values(FORMATS).map(({ source }) => source);
const KEY = new RegExp(`${START}(?:${SOURCES.join('|')})`, 'g');
/** In the URL of a webhook or a bot, the end of the path is the key. */
const WEBHOOK =
  /(?:hooks\.slack\.com\/\w+\/|discord(?:app)?\.com\/api\/webhooks\/)([\w/-]{16,})|\/bot(\d+:[\w-]{16,})/dg;
/** No format is shorter than `whsec_` with eight characters. */
const MIN_KEY_LENGTH = 14;

const NO_ESCAPE = String.raw`(?!(?<=\\)[nrt]|(?<=%)[\dA-F]{2}|(?<=[[;])\d{1,3}m)`;
const NO_WORD = String.raw`(?!(?:[a-z]{3,}|\d+)(?![A-Za-z\d]))`;
/**
 * The general rule: a prefix, and the beginning of what follows it. That part is longer than the ids of most APIs, and
 * ends before a plain word or number, as in `pi_ID/confirm`.
 */
const PREFIXED = new RegExp(
  String.raw`${START}${NO_ESCAPE}[A-Za-z\d]{1,20}[_.~-]${NO_WORD}(?=((?:[A-Za-z\d]|[+/=_.-]${NO_WORD}){30,64}))`,
  'g',
);
const REST_OF_KEY = /[\w+/=~-]*(?:\.[\w+/=~-]+)*/y;

/** Whether a text has the even mix of a generated key. Hashes of up to 128 bits are common ids, and are no keys. */
function isRandom(text: string): boolean {
  if (/^[A-Za-z\d]{40}/.test(text) && /\d/.test(text) && /[a-z]/i.test(text)) return true;
  const count = (pattern: RegExp): number => text.match(pattern)?.length ?? 0;
  const isMixed = count(/[a-z]/g) >= text.length / 8 && count(/[A-Z]/g) >= text.length / 8;
  // Random characters form a new "word" at two positions in three, and names in camel case at one in four.
  return isMixed && count(/[^A-Za-z\d]/g) <= text.length / 6 && count(/[A-Z]?[a-z]+|[A-Z\d]/g) >= text.length * 0.42;
}

function findPrefixed(text: string): readonly (readonly [start: number, end: number])[] {
  const keys: [number, number][] = [];
  for (const { 1: rest, index } of text.matchAll(PREFIXED)) {
    if (index < (keys.at(-1)?.[1] ?? 0) || !isRandom(rest!)) continue;
    REST_OF_KEY.lastIndex = index;
    keys.push([index, index + REST_OF_KEY.exec(text)![0].length]);
  }
  return keys;
}

export function findKeys(text: string): readonly NamedValue[] {
  if (text.length < MIN_KEY_LENGTH) return [];
  const keys = [...text.matchAll(KEY)].map(({ 0: key, index }) => [index, index + key.length] as const);
  const paths = [...text.matchAll(WEBHOOK)].map(({ indices }) => indices![1] ?? indices![2]!);
  // Of two keys with the same start, the first counts. The general rule gives the longer one.
  return [...findPrefixed(text), ...keys, ...paths].map(([start, end]) => ({ name: 'token', start, end }));
}
