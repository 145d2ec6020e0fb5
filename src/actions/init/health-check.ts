import type { Declarations } from './declarations.ts';
import { OWN_ADDRESS, OWN_PORT } from './environment/own-variables.ts';
import { fact, type Fact, type Words } from './fact.ts';
import { type Folder, prefer } from './folder.ts';
import { locateFile } from './sources/dockerfile.ts';
import { interpolate } from './sources/interpolate.ts';

const LOCAL_URL = /(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::(\d+))?(\/[^\s"'`|;)\\]*)?/g;
const PORT_ARGUMENT = /(?:(?: -p|port|runserver)[ =]|(?:0\.0\.0\.0|localhost|[ =\]]):)(\d{2,5})\b/;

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
    const url = prefer(
      [...text.matchAll(LOCAL_URL)].filter(([, port, path]) => (port ?? path) !== undefined),
      ([, , path]) => path !== undefined,
    );
    return url === undefined ? [] : [fact(url, source)];
  });
}

export function declaredHealthPath(app: Folder, declarations: Declarations): Fact | undefined {
  const [url] = declaredUrls(app, declarations);
  return url && fact(url.value[2] ?? '/', url.source);
}

/** The port of the server, if anything names it. */
export function findPort(app: Folder, declarations: Declarations, server: Fact<Words>): Fact<number> | undefined {
  const inText = ({ value, source }: Fact, pattern: RegExp): Fact<number> =>
    fact(Number(pattern.exec(value)?.[1]), source);
  const variables = Object.entries(declarations.env).filter(([name]) => OWN_PORT.test(name) || OWN_ADDRESS.test(name));
  return [
    inText(fact(server.value.join(' '), server.source), PORT_ARGUMENT),
    ...variables.map(([, one]) => inText(one, /(?:^|:)(\d+)$/)),
    ...declaredUrls(app, declarations).map(({ value, source }) => fact(Number(value[1]), source)),
    ...declarations.ports,
  ].find(({ value }) => value > 0);
}
