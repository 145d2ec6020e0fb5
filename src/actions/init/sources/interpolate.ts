const REFERENCE = /\$(?:\$|([a-z_]\w*|\d)|\{(\w+)(?:(:?)([-=+?])((?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*))?\})/gi;

/**
 * Expands variables as compose files, Dockerfiles and shells do.
 *
 * @param missing gives the value of a variable that has neither a value nor a default
 */
export function interpolate(
  text: string,
  lookUp: (name: string) => string | undefined,
  missing: (name: string, isRequired: boolean) => string = () => '',
): string {
  return text.replaceAll(REFERENCE, (_, ...[bare, braced, colon, operator, operand = '']: (string | undefined)[]) => {
    const name = bare ?? braced;
    if (name === undefined) return '$';
    const value = lookUp(name);
    const isSet = value !== undefined && (value !== '' || colon !== ':');
    if (operator === '+') return isSet ? interpolate(operand, lookUp, missing) : '';
    if (isSet) return value;
    return operator === '-' || operator === '='
      ? interpolate(operand, lookUp, missing)
      : missing(name, operator === '?');
  });
}
