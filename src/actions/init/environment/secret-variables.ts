/** Long enough for common checks, and also valid as hexadecimal and as base64. */
export const MADE_UP_SECRET: string = '0123456789abcdef'.repeat(4);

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
