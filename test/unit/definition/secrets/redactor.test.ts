import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { placeholderOf, Redactor } from '../../../../src/definition/secrets/redactor.ts';
import { checkSecrets, type Secrets } from '../../../../src/definition/secrets/secrets.ts';

const redact = <T>(data: T, secrets: Secrets = {}): T => new Redactor(secrets).learn(data).redact(data);
const SECRET = 'Zq81-xk_2M';
const HIDDEN = placeholderOf(SECRET);

test('the key of an unknown issuer is known by its prefix and its random part', () => {
  const keys = Array.from({ length: 600 }, (_, i) => {
    const bytes = createHash('sha512')
      .update(String(i))
      .digest()
      .subarray(0, 30 + (i % 7) * 5);
    const body = bytes.toString((['base64', 'base64url', 'hex'] as const)[i % 3]);
    return ['acme_', 'ak-', 'v2.'][(i % 5) % 3] + body;
  });
  const missed = keys.filter((key) => redact(`rejected: ${key}.`) !== `rejected: ${placeholderOf(key)}.`);
  // Random text sometimes looks like words.
  expect(missed.length).toBeLessThan(keys.length / 25);
});

test.each<(value: string) => unknown>([
  (value) => ({ rows: [{ after: { password_hash: value } }] }),
  (value) => ({ refreshTokens: [value] }),
  (value) => ({ name: 'smtp_password', value }),
  (value) => ({ authorization: `Bearer ${value}` }),
  (value) => ({ STRIPE_KEY: value }),
  (value) => JSON.stringify({ body: JSON.stringify({ apiKey: value }) }),
  (value) => `200 {"a":1,"client_secret":"${value}","b":"cut…`,
  (value) => `POST /a ${JSON.stringify({ body: JSON.stringify({ token: value }) })}`,
  (value) => `{ url: 'http://api/a?b=1&access_token=${value}&c=2' }`,
  (value) => `redis://:${value}@cache`,
  (value) => `server --api-key ${value} --fast`,
  (value) => `X-Api-Key: ${value}`,
  (value) => `UPDATE users SET "password" = '${value}' WHERE name = 'O''Neill'`,
  (value) => `INSERT INTO t (a, "token", b) VALUES (f(1, 'x,)'), NULL, 'y'), (2, '${value}', 'plain-value-1')`,
  (value) => `Key (token)=(${value}) already exists`,
  (value) => `HSET user:1 name ada token ${value}`,
  (value) => ({ password: { bcrypt: value, scheme: 'bcrypt', setAt: '2030-01-01T00:00:00Z' } }),
  (value) => ({ credentials: [{ user: 'ada', keys: { current: [value] } }] }),
  (value) => ({ smtp: { user: 'ada', pass: value } }),
  (value) => ({ secrets: { stripe: value } }),
  (value) => ({ option_name: 'smtp_password', option_value: value }),
  (value) => ({ '(key)': 'reset_token:17', value }),
  (value) => ({ '(key)': 'user:17:tokens', member: value }),
  (value) => `200 {"password":{"history":[{"bcrypt":"${value}"}]},"order":"order-4711"}`,
  (value) => `POST /a ${JSON.stringify({ body: JSON.stringify({ secret: { current: value } }) })}`,
  (value) => `{ recovery_codes: [ 'a', '${value}' ], order: 'order-4711' }`,
  (value) => `{\n  tokens: [\n    '${value}'\n  ],\n  order: 'order-4711'\n}`,
  (value) => `User(tokens=[${value}], order=order-4711)`,
  (value) => `<login><password>${value}</password></login>`,
  (value) => `https://${value}@errors.example/1`,
  (value) => `find shop.users where {apiToken: {$in: ["a", "${value}"]}, order: "order-4711"}`,
  (value) => `select 1 from users where password_hash = md5('${value}') and id = 'order-4711'`,
  (value) => `update users set password = encode(sha256('${value}'::bytea), "my_format_1")`,
  (value) => `select 1 from t where token in ('a', '${value}')`,
  (value) => `select 1 from t where token = ANY (ARRAY['${value}'])`,
  (value) => `select 1 from t where lower(t.token)::text <> '${value}'`,
  (value) => `select 1 from t where '${value}' = any(t.recovery_codes)`,
  (value) => `insert into audit (line) values ('login with password=${value} failed')`,
  (value) => `insert into config values ('smtp_password', '${value}')`,
  (value) => `{ sql: 'select a from b', password: '${value}' }`,
  (value) => `Key (owner, token)=(order-4711, ${value}) already exists`,
  (value) => `Duplicate entry '${value}' for key 'users.users_api_token_key'`,
  (value) => `Duplicate entry '${value}' for key 'api_key'`,
  (value) => `SET reset_token:17 ${value} EX 900`,
  (value) => `SETEX user:1:password 900 ${value}`,
  (value) => `sent PSETEX user:1:token 900000 ${value}`,
  (value) => `MSET user:1:token ${value} last order-4711`,
  (value) => `RPUSH user:1:recovery_codes a ${value}`,
  (value) => `ZADD tokens 1700000000 ${value}`,
  (value) => `XADD logins * order order-4711 token ${value}`,
  (value) => `EVALSHA 1a2b3c4d 2 user:1:token user:1 ${value}`,
  (value) => `SISMEMBER tokens ${value}`,
  (value) => ({ text: 'GET user:1:token', reply: { text: `"${value}"` } }),
  (value) => ({ text: 'MGET user:1:token a last', reply: { text: `["${value}", nil, "order-4711"]` } }),
  (value) => ({ text: 'HMGET user:1 a token last', reply: { text: `[nil, "${value}", "order-4711"]` } }),
  (value) => ({ text: 'HGETALL user:1', reply: { text: `["password", "${value}", "last", "order-4711", "cu…` } }),
])('finds a secret by its name, and then without it: %#', (place) => {
  const redacted = redact([`saw ${SECRET}.`, { [SECRET]: 1 }, place(SECRET)]);
  expect(redacted).toEqual([`saw ${HIDDEN}.`, { [HIDDEN]: 1 }, place(HIDDEN)]);
  expect(redact(redacted)).toBe(redacted);
});

test.each([
  { token: 7, fencingToken: '1234567890', token_type: SECRET, idempotency_key: SECRET, password: null },
  { password_changed_at: '2030-01-01 00:00:00', key: ['token', 'user_sessions'] },
  'UPDATE users SET password=?, token = "other"."token", secret=EXCLUDED.secret WHERE api_key = $1',
  'invalid password: expired; resetPassword: TypeError',
  'GET secret:*',
  'GET /token 200 request-4711',
  { PWD: '/home/ada/shop', url: 'http://secret:3000/a' },
  'EXPIRE user:1:password 900',
  'HMGET user:1 password address_line1',
  { errors: { password: { code: 'too_short', min: 8 } }, token: { type: 'refresh_token', state: 'ACTIVE' } },
  { declarations: { changePassword: { requires: 'quorum-to-write', rejections: ['status 409'] } } },
  'find users where {password: {$ne: ?}, token: {$in: ?}}',
  '{ token: [Object], password: [FILTERED] }',
  'invalid token: expired (request-4711)',
  'update users set password = crypt($1, salt_2024), token = coalesce("old_value_1", t2.token)',
  "select 1 from t where token in (select token from u where email = 'ada@example.com')",
  `{ sql: 'update users set token = "user_table_1"."token"' }`,
])('leaves %j', (data) => expect(redact(data)).toBe(data));

const RANDOM = 'MADEUP0a1b2c3d4e5f6g7h8i9j';

// The keys are joined here, so that no scanner takes this file for a leak.
test.each([
  ...['sk_live_', 'rk_test_', 'whsec_', 'ghp_', 'github_pat_11_', 'glpat-', 'xoxb-12-', 'sk-proj-', 'sk-ant-api03-'],
  ...['AIza', 'npm_', 'hf_', 'SG.MADEUP0a1b2c3d.', 'eyJhbGciOiJub25lIn0.eyJhIjoxfQ.', 'ya29.c.'],
])('a key that begins with %s needs no name', (prefix) => {
  const places = (key: string): unknown[] => [key, { a: [key] }, `GET /a/${key} 401`, `b%20${key}`, `\u001B[31m${key}`];
  const key = prefix + RANDOM;
  // A live run redacts its history without learning from it.
  expect(new Redactor({}).redact(places(key))).toEqual(places(placeholderOf(key)));
});

test.each<(value: string) => unknown>([
  (value) => `Invalid API key provided: ${value}`,
  (value) => `the password is ${value}.`,
  (value) => `using token "${value}"`,
  (value) => `mysqldump -u root -p${value} shop`,
  (value) => `GET /reset-password/${value} 200`,
  (value) => `GET sess:${value}`,
  (value) => `GET /callback?state=1&code=${value}`,
  (value) => `POST https://hooks.slack.com/services/${value}`,
  (value) => ({ key_hash: value }),
  (value) => ({ tokens: { [value]: true } }),
])('finds a secret by the words before it: %#', (place) => {
  expect(redact([place(RANDOM), RANDOM])).toEqual([place(placeholderOf(RANDOM)), placeholderOf(RANDOM)]);
});

test.each([
  'task_live_migration1 disk-0123456789abcdefghijklmn npm_lifecycle_event',
  'the token is expired; fencing token 1234567890; password was unchanged',
  'GET /session/17 /tokens/refresh-all?code=404',
  'mysql --port 3306 -p shop',
  'try: npx capcheck check log.csv --map ts=time,session_token=value.owner',
  'POST /v1/payment_intents/pi_3MtwBwLkdIwHu7ix28a3tqPa/confirm as pi_3MtwBwLkdIwHu7ix28a3tqPa-retry-1',
  'order-0f8fad5b-d9cb-469f-a165-70867728950e user_9e107d9d372bb6826bd81d3542a419d6 job_01ARZ3NDEKTSV4RRFFQ69G5FAV',
  'at Object.getUserByIdAndOrganizationWithRetries (node_modules/aws-sdk/lib/EventListeners/RetryHandler.js)',
  'code.ERR_HTTP2_INVALID_SESSION_OF_A_CLOSED_CLIENT backup-2027-01-09T17.34.02Z-MondayEvening.tar',
])('leaves the ordinary text %j', (text) => expect(redact(text)).toBe(text));

test.each(['', 'a', 'ab'])('a secret is hidden in the Base64 of a longer text, after %j', (start) => {
  const encoded = Buffer.from(`${start}user:${RANDOM}@db`).toString('base64');
  const rest = redact(encoded, { values: [RANDOM] }).split(placeholderOf(RANDOM));
  expect(rest).toHaveLength(2);
  expect(rest.join('').length).toBeLessThanOrEqual(encoded.length - RANDOM.length);
});

const KEY_LINES = ['MIIEvQIBADANBgkq+hkiG9w0', 'nQ2x8/IjKlMnOp=='];
const keyOf = (lines: readonly string[]): readonly string[] => [
  '-----BEGIN PRIVATE KEY-----',
  ...lines,
  '-----END PRIVATE KEY-----',
];

test.each([
  ['its lines', { TLS_KEY: keyOf(KEY_LINES).join('\r\n') }],
  ['its escaped lines', { SIGNING_SECRET: KEY_LINES.join(String.raw`\n`) }],
  ['the items of a PostgreSQL array', `select 1 from t where token = any('{${KEY_LINES.join()}}')`],
  ['the fields of its JSON', { GOOGLE_CREDENTIALS: JSON.stringify({ a: KEY_LINES[0], b: [KEY_LINES[1]] }) }],
])('a secret is also known by %s', (_, secret) => {
  expect(new Redactor({}).learn(secret).redact(keyOf(KEY_LINES))).toEqual(
    keyOf(KEY_LINES.map((line) => placeholderOf(line))),
  );
});

test('a secret inside another is also known on its own', () => {
  expect(new Redactor({}).learn({ DB_SECRET: `postgres://app:${SECRET}@db` }).redact(SECRET)).toBe(HIDDEN);
});

test('a listed value is also known by its lines', () => {
  expect(redact(KEY_LINES, { values: [KEY_LINES.join('\n')] })).toEqual(KEY_LINES.map((line) => placeholderOf(line)));
});

test.each<(values: readonly string[]) => readonly string[]>([
  keyOf,
  (values) => [
    '{',
    '  recovery_codes: [',
    ...values.map((value) => `    '${value}',`),
    '  ],',
    "  id: 'order-4711'",
    '}',
  ],
  (values) => ['{', "  pem: '-----BEGIN PRIVATE KEY-----\\n' +", ...values.map((value) => `    '${value}\\n' +`), '}'],
])('finds a value on a later line of a log, although other hosts write in between: %#', (print) => {
  const output = print(KEY_LINES).flatMap((text) =>
    [
      { node: 'api', text },
      { node: 'db', text: 'ready' },
    ].map((line) => ({ ...line, stream: 'stdout' as const, micros: 0, operation: -1 })),
  );
  expect(new Redactor({}).learnAcrossLines(output).redact(print(KEY_LINES))).toEqual(
    print(KEY_LINES.map((line) => placeholderOf(line))),
  );
});

test("a URL's password is hidden when it is decoded or encoded", () => {
  const password = 'p@ss/wörd-17';
  const copies = [password, ...(['hex', 'base64'] as const).map((form) => Buffer.from(password).toString(form))];
  const redactor = new Redactor({}).learn('https://app:p%40ss%2fw%C3%B6rd-17@billing/');
  expect(redactor.redact(copies)).toEqual(copies.map(() => placeholderOf(password)));
});

test('the values of a row without column names are hidden, but elsewhere only if they have a name', () => {
  const row = (value: string): string => `Failing row contains (1, ada, null, ${value}, 2030-01-01 00:00:00).`;
  expect(redact([row(SECRET), SECRET])).toEqual([row(HIDDEN), SECRET]);
  expect(redact([row(SECRET), SECRET, { token: SECRET }])).toEqual([row(HIDDEN), HIDDEN, { token: HIDDEN }]);
});

test('the bytes of a printed buffer are hidden', () => {
  expect(redact('otp_secret: <Buffer 5a 71 37>')).toBe(`otp_secret: <Buffer ${placeholderOf('5a 71 37')}>`);
});

test('escaped and cut copies have the placeholder of the whole value', () => {
  const password = `a'b"c/d e+f-0123456789`;
  const copies = [`a''b"c/d e+f-0123456789`, encodeURIComponent(password), `${password.slice(0, 12)}…`];
  const redacted = redact({ query: `?password=${copies[1]}`, password, copies });
  expect(redacted.copies).toEqual(copies.map(() => redacted.password));
  expect(redacted.query).toBe(`?password=${redacted.password}`);
});

test('different values get different alphanumeric words, even if one begins with another', () => {
  const values = Array.from({ length: 200 }, (_, i) => SECRET + i);
  const { tokens, log } = redact({ tokens: values, log: values.join() });
  expect(new Set(tokens).size).toBe(values.length);
  expect(log).toBe(tokens.join());
  expect(tokens.join('')).toMatch(/^[a-z\d]+$/);
});

test('a plain word is hidden only where it is a password', () => {
  expect(redact('postgres://me:postgres@postgres')).toBe(`postgres://me:${placeholderOf('postgres')}@postgres`);
});

test("the user's names cover numbers and nested values", () => {
  expect(
    redact({ cardPin: 1234, home: { city: 'Ulm' }, a: SECRET }, { names: ['card_pin', 'home'], values: [SECRET] }),
  ).toEqual({
    cardPin: placeholderOf('1234'),
    home: { city: placeholderOf('Ulm') },
    a: HIDDEN,
  });
});

test.each([
  true,
  { name: [] },
  { names: ['users.iban'] },
  { names: ['Time'] },
  { values: ['short'] },
  { values: [undefined] },
])('refuses the option %j', (secrets) => expect(() => checkSecrets(secrets as Secrets)).toThrow(/secrets/));

test('a guess cannot be tested against a placeholder without its key', () => {
  const hide = (key: string): unknown => new Redactor({ key }).redact({ password: 'hunter2' });
  expect(hide('one')).toEqual(hide('one'));
  expect(hide('one')).not.toEqual(hide('another'));
});
