// Keys that their issuers mark with a prefix, so that they can be recognized without a name.
import type { NamedValue } from './secret-names.ts';

const FORMATS: Readonly<Record<string, RegExp>> = {
  Stripe: /(?:[sr]k_(?:live|test|prod|org)|whsec)_\w{8,}/,
  GitHub: /(?:gh[pousr]|github_pat)_\w{16,}/,
  GitLab: /gl(?:pat|dt|rt|ptt|cbt|oas)-[\w-]{16,}(?:\.\w+)*/,
  Slack: /(?:xox[abceoprs]|xapp)-[\w-]{10,}/,
  AWS: /(?:AKIA|ASIA)[A-Z\d]{12,}/,
  Google: /(?:AIza|GOCSPX-|ya29\.)[\w-]{20,}/,
  'OpenAI and Anthropic': /sk-(?:(?:proj|svcacct|admin|ant)-[\w-]{16,}|[A-Za-z\d]{20,})/,
  'npm, Hugging Face and Groq': /(?:npm|hf|gsk)_[A-Za-z\d]{20,}/,
  PyPI: /pypi-AgE[\w-]{16,}/,
  'Docker Hub': /dckr_[po]at_[\w-]{16,}/,
  SendGrid: /SG\.[\w-]{12,}\.[\w-]{12,}/,
  Twilio: /SK[\da-f]{32}/,
  Shopify: /shp(?:at|ca|pa|ss)_\w{16,}/,
  Square: /sq0(?:atp|csp)-[\w-]{16,}/,
  DigitalOcean: /do[opr]_v1_\w{16,}/,
  Supabase: /(?:sbp|sb_secret)_[\w-]{16,}/,
  'Sentry, Grafana and Linear': /(?:sntry[su]|glsa|glc|lin_api)_[\w+/=]{16,}/,
  Vault: /hv[sb]\.[\w-]{20,}/,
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

export function findKeys(text: string): readonly NamedValue[] {
  if (text.length < MIN_KEY_LENGTH) return [];
  const keys = [...text.matchAll(KEY)].map(({ 0: key, index }) => [index, index + key.length] as const);
  const paths = [...text.matchAll(WEBHOOK)].map(({ indices }) => indices![1] ?? indices![2]!);
  return [...keys, ...paths].map(([start, end]) => ({ name: 'token', start, end }));
}
