/** A bug in capcheck. Code that blames other errors on the test or the machine must rethrow this one. */
export class InternalError extends Error {
  override readonly name = 'InternalError';
}
