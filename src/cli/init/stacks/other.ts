import { UsageError } from '../../../support/usage-error.ts';
import { guess, type Words } from '../fact.ts';
import { type Folder, withDot } from '../folder.ts';
import type { Stack } from './stack.ts';

const MANIFEST = /(^|\/)(composer\.json|Cargo\.toml|mix\.exs|[^/]+\.csproj)$/;

const localize = (app: Folder, [program = '', ...args]: Words): Words => [
  app.hasFile(program) ? withDot(program) : program,
  ...args,
];

/** Any other stack, of which only the declarations are known. */
export const OTHER: Stack = {
  name: 'declared',
  marker: MANIFEST,
  code: /\.(php|rs|exs?|cs)$/,
  hasServer: (app) => app.path === '.',
  packages: (app) => app.find(MANIFEST).map(app.read).join('\n'),
  isServer: () => true,
  // Other steps may change the machine that they take for a container.
  localize: (app, argv) => (/migrat|work/.test(argv.join(' ')) ? localize(app, argv) : undefined),
  defaultPort: () => guess(8080, 'the service listens on $PORT'),
  describe({ app, server }) {
    if (server === undefined)
      throw new UsageError(
        'cannot find a service: there is no application of Node, Python, Ruby, Java or Go, and no start command in a compose file, Dockerfile or Procfile. ' +
          'Name its folder or main file, as in "capcheck init backend", or write the test with command(): see docs/tutorials/any-language.md.',
      );
    return {
      server: guess(localize(app, server.value), `the command of ${server.source} also works in the checkout`),
      prerequisites: [],
      notes: [`init does not know this stack. Build the service, and check that ${server.value[0]} starts it.`],
    };
  },
};
