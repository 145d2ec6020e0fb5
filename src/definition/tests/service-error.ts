/** A run of services cannot continue: their code needs something that is not simulated, cannot start, or never ends. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
}

/** The test needs something that only live runs support. The runner adds the command for a live run to the message. */
export class NotSimulatedError extends ServiceError {}

/** A library's function returned something other than JSON data. An unknown outcome would hide that result from the checks. */
export class InvalidResultError extends Error {
  override readonly name = 'InvalidResultError';
}
