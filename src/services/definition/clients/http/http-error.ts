import { clipped } from '../../../../history/text/plain-text.ts';

const MAX_BODY_CHARACTERS = 160;

/**
 * Thrown when a response's status is neither 2xx nor listed in `refusals`.
 *
 * @example
 * ```ts
 * import { http, HttpError } from 'capcheck';
 *
 * const value = await http.get('http://api:3000/keys/x').catch((error) => {
 *   if (error instanceof HttpError && error.status === 404) return null;
 *   throw error;
 * });
 * ```
 */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;

  /** @param body the response body. Its start is quoted for statuses below 500, which usually mean a bad request. */
  constructor(method: string, url: string, status: number, body = '') {
    const reason =
      status >= 500 || body.startsWith('<') ? '' : clipped(body.replaceAll(/\s+/g, ' ').trim(), MAX_BODY_CHARACTERS);
    super(`${method} ${new URL(url).pathname} returned ${status}${reason && `: ${reason}`}`);
    this.status = status;
  }
}
