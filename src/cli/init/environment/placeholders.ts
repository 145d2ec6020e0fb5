/** 32 characters that are also valid as hexadecimal and as base64. */
const SECRET = '0123456789abcdef'.repeat(2);

const BY_TYPE: readonly (readonly [RegExp, string])[] = [
  [/^bool/, 'false'],
  [/^(int|float)/, '60'],
  [/^list/i, '[]'],
  [/^Email/, 'admin@example.com'],
  [/Url/, 'http://localhost'],
];

const BY_NAME: readonly (readonly [RegExp, string])[] = [
  [/STRIPE.*(KEY|SECRET)/, 'sk_test_fake'],
  [/(MINUTES|SECONDS|HOURS|DAYS|TIMEOUT|TTL|SIZE|LIMIT|MAX|COUNT|ROUNDS|EXPIR\w*)$/, '60'],
  [/SECRET_KEY_BASE|JWT_SECRET/, SECRET.repeat(2)],
  [/ALGORITHM$/, 'HS256'],
  [/(UR[LI]|ENDPOINT|ORIGINS?)$/, 'http://localhost'],
  [/(HOSTS?|SERVER|DOMAIN|ADDR)$/, 'localhost'],
  [/PORT$/, '2525'],
  [/(EMAIL|SUPERUSER|_FROM)$/, 'admin@example.com'],
  [/DEBUG|ENABLE|DISABLE|(^|_)USE_|(SSL|TLS)$/, 'false'],
  [/(ENV|ENVIRONMENT)$/, 'development'],
  [/LEVEL$/, 'INFO'],
  [/DSN$/, ''],
];

export function isSecret(name: string): boolean {
  return (
    /SECRET|PASS|PWD|KEY|TOKEN|SALT|CREDENTIAL|PRIVATE|DSN|PIN$/i.test(name) &&
    !/(DURATION|EXPIR\w*|TTL|ALGORITHM|_FILE|_PATH|LENGTH)$/i.test(name)
  );
}

/** Whether any value will do, unlike for the key of an outside service, which would turn a feature on. */
export function isOwnSecret(name: string): boolean {
  return /^((APP|AUTH|DJANGO|FLASK|JWT|SESSION|COOKIE|TOKEN|ACCESS|REFRESH|NEXTAUTH|DEVISE)_)*SECRET(_KEY|_KEY_BASE|_TOKEN)?$|^(APP|JWT|ENCRYPTION)_KEY$/.test(
    name,
  );
}

/** A value with which an application is likely to start. */
export function placeholderFor(name: string, type: string = ''): string {
  const entry =
    BY_TYPE.find(([pattern]) => pattern.test(type)) ?? BY_NAME.find(([pattern]) => pattern.test(name.toUpperCase()));
  return entry?.[1] ?? (isSecret(name) ? SECRET : 'test');
}
