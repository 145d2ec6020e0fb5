import { executionAsyncResource } from 'node:async_hooks';
import { fileURLToPath } from 'node:url';
import { inspect, stripVTControlCharacters } from 'node:util';
import { CODE_ROOT } from '../../../support/package-files.ts';
import { isUserFile } from './compile.ts';

const MAX_FRAMES = 60;
const SHOWN_FRAMES = 8;

function callSites(): readonly NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack as unknown as NodeJS.CallSite[];
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return sites;
}

function positionOf(site: NodeJS.CallSite): string {
  return `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
}

/** The current stack as lines for a message, from the first frame in a package or in the user's code. */
export function applicationFrames(): string {
  const sites = callSites();
  const platformFile = sites[0]?.getFileName();
  const isApplication = (site: NodeJS.CallSite): boolean => {
    const file = site.getFileName() ?? '';
    return isUserFile(file) || (file !== platformFile && /[\\/]node_modules[\\/](?!capcheck[\\/])/.test(file));
  };
  const frames = sites.filter(isApplication);
  // The user's own line matters most, however deep a package has called.
  const shown = frames.filter((site, index) => index < SHOWN_FRAMES || isUserFile(site.getFileName() ?? ''));
  return (shown.length > 0 ? shown : sites.slice(1, 2 * SHOWN_FRAMES))
    .slice(0, 2 * SHOWN_FRAMES)
    .map((site) => `\n    at ${site.getFunctionName() ?? '<anonymous>'} (${positionOf(site)})`)
    .join('');
}

/** An error as Node prints it, without the frames of the platform and of Node's internals. */
export function describeError(error: unknown): string {
  const places = [CODE_ROOT.href, fileURLToPath(CODE_ROOT), 'node:internal/', 'node:async_hooks'];
  // The last frame of an error with fields ends with the brace that opens them.
  return stripVTControlCharacters(inspect(error)).replaceAll(/\n +at (.*?)(?= \{$|$)/gm, (frame, place: string) =>
    places.some((each) => place.includes(each)) ? '' : frame,
  );
}

/** For each promise, tick and timer: the line of the user's code that it continues. */
const sources = new WeakMap<object, string | undefined>();

/** The innermost line of the user's code on the stack, or else the one that started the current asynchronous work. */
export function currentSource(): string | undefined {
  const site = callSites().find((each) => !isAwaiting(each) && isUserFile(each.getFileName() ?? ''));
  return site === undefined ? sources.get(executionAsyncResource()) : positionOf(site);
}

/** Records the source of a new asynchronous resource. Slow. */
export function recordSource(resource: object): void {
  sources.set(resource, currentSource());
}

/** Whether the frame is that of a function which awaits the running one. The types of Node 20 lack the method. */
function isAwaiting(site: NodeJS.CallSite): boolean {
  return (site as NodeJS.CallSite & { isAsync(): boolean }).isAsync();
}
