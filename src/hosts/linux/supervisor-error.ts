/** The supervisor cannot start, or cannot continue. The caller adds the host, and what to use instead. */
export class SupervisorError extends Error {
  override readonly name = 'SupervisorError';
}
