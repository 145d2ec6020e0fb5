/** A bug in capcheck. Code that blames other errors on the test or the machine must rethrow this one. */
export class InternalError extends Error {
  override readonly name = 'InternalError';
}

/** Invalid user input. The message states the input and the allowed values. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** A user module cannot be loaded, or lacks a required export. */
export class ModuleError extends Error {
  override readonly name = 'ModuleError';
}

/** A run failed because of its test: a host, a hook, a client function or its runner does not work. */
export class InvalidTestError extends ModuleError {}

/**
 * Checks that an export of a file has these fields.
 *
 * @param types by field: `array`, or a result of `typeof`
 * @throws ModuleError for the first one that is missing or of another type
 */
export function requireFields(
  path: string,
  what: string,
  value: unknown,
  types: Readonly<Record<string, string>>,
): void {
  for (const [field, type] of Object.entries(types)) {
    const given: unknown = Reflect.get(Object(value), field);
    const found = Array.isArray(given) ? 'array' : typeof given;
    if (found !== type)
      throw new ModuleError(`${path}: field "${field}" of the ${what} must be of type ${type}, but is ${found}.`);
  }
}
