/** A bug of capcheck. Code that blames other errors on the test or on the machine must pass this one on. */
export class InternalError extends Error {
  override readonly name = 'InternalError';
}
