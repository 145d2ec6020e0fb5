import { executionAsyncResource } from 'node:async_hooks';

const MAX_FRAMES = 60;

export function callSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites;
}

export function positionOf(site: NodeJS.CallSite): string {
  return `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
}

/** Finds the line of the user's code on whose behalf a library works. */
export class SourceTracker {
  /** For each promise, tick and timer: the line that it continues. */
  readonly #sources = new WeakMap<object, string | undefined>();
  readonly #isUserFile: (file: string) => boolean;

  constructor(isUserFile: (file: string) => boolean) {
    this.#isUserFile = isUserFile;
  }

  /** The innermost line of the user's code on the stack, or else the one that started the current asynchronous work. */
  current(): string | undefined {
    const site = callSites().find((each) => !each.isAsync() && this.#isUserFile(each.getFileName() ?? ''));
    return site === undefined ? this.#sources.get(executionAsyncResource()) : positionOf(site);
  }

  /** Records the source of a new asynchronous resource. Slow. */
  record(resource: object): void {
    this.#sources.set(resource, this.current());
  }
}
