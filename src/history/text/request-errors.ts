// Histories and logs keep only the message of a failed HTTP request. These functions read facts back from it.

/** Parses the status from an `HttpError` message, since histories record only the message. */
export function httpStatusIn(message: string): number | undefined {
  const status = /^[A-Z]+ \S+ returned (\d{3})\b/.exec(message)?.[1];
  return status === undefined ? undefined : Number(status);
}

/** The host of the request that made `setup` fail. Read from the message, which is all that leaves a run's process. */
export function hostAskedIn(message: string): string | undefined {
  return /\bsetup failed: [A-Z]+ https?:\/\/([^\s:/]+)/.exec(message)?.[1];
}
