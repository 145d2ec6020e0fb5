import type { Declarations } from './declarations.ts';
import { OWN_ADDRESS, OWN_PORT } from './environment/own-variables.ts';
import { fact, type Fact, guess, type Words } from './fact.ts';
import { best, type Folder } from './folder.ts';
import type { UsedVariables } from './sources/code-variables.ts';
import { locateFile } from './sources/dockerfile.ts';
import { interpolate } from './sources/interpolate.ts';

const LOCAL_URL = /(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(\/[^\s"'`|;)\\]*)?/g;
const HEALTH = String.raw`(?:[\w/-]*/)?_*(?:health(?:z|[-_]?check)?|healthy|readyz?|livez|heartbeat|ping|up)/?`;
const ROUTE = new RegExp(
  String.raw`(?:\b(?:get|route|path|re_path|url|use|handle|handlefunc|\w+mapping|controller|heartbeat)[( ]\s*r?["'](?:GET |\^)?)(${HEALTH})\$?["']`,
  'i',
);
const DEPLOYMENT = /(^|\/)(fly\.toml|render\.yaml|railway\.\w+|[\w-]*deploy[\w-]*\.ya?ml)$/;

/** The URLs that the declared health checks request, also through a script. */
function declaredUrls(app: Folder, { healthChecks, env, image }: Declarations): readonly Fact<RegExpMatchArray>[] {
  return healthChecks.flatMap(({ value, source }) => {
    const scripts = (value.match(/[\w./-]+\.(sh|py|[cm]?js|rb)\b/g) ?? []).flatMap(
      (path) => locateFile(app, image, path) ?? app.files.find((file) => file.endsWith(path.replace(/^\./, ''))) ?? [],
    );
    const text = interpolate([value, ...scripts.map(app.read)].join('\n'), (name) => env[name]?.value).replaceAll(
      /(?<=\d)\{[^}]*\}/g,
      '',
    );
    const url = best(
      [...text.matchAll(LOCAL_URL)].filter(([, port, path]) => (port ?? path) !== undefined),
      ([all]) => all.length,
    );
    return url === undefined ? [] : [fact(url, source)];
  });
}

export function declaredHealthPath(app: Folder, declarations: Declarations): Fact | undefined {
  const [url] = declaredUrls(app, declarations);
  if (url !== undefined) return fact(url.value[2] ?? '/', url.source);
  return app.search(
    DEPLOYMENT,
    /(?:health_?check_?path"?|(?:httpGet:|checks\]\])[^/]{0,200}?\bpath)\s*[:=]\s*["']?(\/[\w/-]*)/i,
  );
}

/** A route with a usual name. Its router may add a prefix, so it is a guess. */
export function findHealthRoute(app: Folder, code: RegExp): Fact | undefined {
  const routes = [...app.matches(code, ROUTE), ...app.matches(code, /["'](\/health(?:z|check)?)["']/)].filter(
    ({ file, groups }) => groups[0]!.includes('/') || /urls|routes|controller/i.test(file),
  );
  const route = best(routes, ({ groups }) => Number(/health/i.test(groups[0]!)));
  return (
    route && guess(route.groups[0]!.replace(/^\/?/, '/'), `${route.source} has this route, and no prefix is added`)
  );
}

/** The port of the server, if anything names it. */
export function findPort(
  app: Folder,
  declarations: Declarations,
  server: Fact<Words> | undefined,
  used: UsedVariables,
): Fact<number> | undefined {
  const inText = ({ value, source }: Fact, pattern: RegExp): Fact<number> =>
    fact(Number(pattern.exec(value)?.[1]), source);
  const inVariables = (variables: readonly (readonly [string, Fact])[]): readonly Fact<number>[] =>
    variables
      .filter(([name]) => OWN_PORT.test(name) || OWN_ADDRESS.test(name))
      .map(([, one]) => inText(one, /(?:^|:)(\d+)$/));
  return [
    ...(server === undefined
      ? []
      : [
          inText(
            fact(server.value.join(' '), server.source),
            /(?:(?: -p|port|runserver)[ =]|(?:0\.0\.0\.0|localhost|[ =\]]):)(\d{2,5})\b/,
          ),
        ]),
    ...inVariables(Object.entries(declarations.env)),
    ...declaredUrls(app, declarations).map(({ value, source }) => fact(Number(value[1]), source)),
    ...declarations.ports,
    ...inVariables([...used].map(([name, { fallback = '', source }]) => [name, fact(fallback, source)])),
  ].find(({ value }) => value > 0);
}
