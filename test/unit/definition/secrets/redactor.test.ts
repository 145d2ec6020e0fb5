import { expect, test } from 'vitest';
import { placeholderOf } from '../../../../src/definition/secrets/known-secrets.ts';
import { Redactor } from '../../../../src/definition/secrets/redactor.ts';
import { checkSecrets, type Secrets } from '../../../../src/definition/secrets/secrets.ts';

const redact = <T>(data: T, secrets: Secrets = {}): T => new Redactor(secrets).learn(data).redact(data);
const SECRET = 'Zq81-xk_2M';
const HIDDEN = placeholderOf(SECRET);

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
])('leaves %j', (data) => expect(redact(data)).toBe(data));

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
