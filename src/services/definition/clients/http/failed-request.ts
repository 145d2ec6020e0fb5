// The errors of `fetch` do not say which request has failed. undici's diagnostics channels do.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { errorText } from '../client-functions.ts';

/** A message of either channel. */
interface Report {
  readonly request: { readonly method: string; readonly origin: string | URL; readonly path: string };
  readonly error?: unknown;
}

const CHANNELS = ['undici:request:headers', 'undici:request:error'];

/** Runs `action`. If a request makes it fail, the error's message starts with the method and URL of that request. */
export async function namingFailedRequest<T>(action: () => T | Promise<T>): Promise<T> {
  const reports: Report[] = [];
  const keep = (report: unknown): void => void reports.unshift(report as Report);
  for (const name of CHANNELS) subscribe(name, keep);
  try {
    return await action();
  } catch (thrown) {
    throw withRequest(thrown, reports);
  } finally {
    for (const name of CHANNELS) unsubscribe(name, keep);
  }
}

function withRequest(thrown: unknown, reports: readonly Report[]): unknown {
  const text = errorText(thrown);
  for (const { request, error } of reports) {
    // The query is left out, since it may hold a credential.
    const path = request.path.split('?')[0]!;
    const name = `${request.method} ${new URL(request.origin).origin}${path}`;
    if (error !== undefined && isCausedBy(thrown, error)) return new Error(`${name}: ${text}`);
    // An `HttpError` has only the path.
    const start = `${request.method} ${path} returned `;
    if (text.startsWith(start)) return new Error(`${name} returned ${text.slice(start.length)}`);
  }
  return thrown;
}

function isCausedBy(error: unknown, cause: unknown): boolean {
  return error === cause || (error instanceof Error && isCausedBy(error.cause, cause));
}
