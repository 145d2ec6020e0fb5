/** A run of services cannot continue: their code needs something that is not simulated, cannot start, or never ends. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
}
