/** Invalid user input. The message states the input and the allowed values. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
