/** The supervisor cannot start or continue. The caller adds the host name and suggests an alternative. */
export class SupervisorError extends Error {
  override readonly name = 'SupervisorError';
}
