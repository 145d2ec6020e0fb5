// Compares the declarations of the stable entries in dist with their reports in scripts/package/api-reports, which API Extractor
// writes. With --update, replaces the reports. Also fails for a type of options that an entry uses but does not export.
// Run: npm run api
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { CompilerState, Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';
import { packageFile, publicEntries } from '../../src/support/package-files.ts';

const pathOf = (path: string): string => fileURLToPath(packageFile(path));
const { update } = parseArgs({ options: { update: { type: 'boolean', default: false } } }).values;
const stable = Object.entries(publicEntries()).filter(([specifier]) => !specifier.includes('/unstable/'));
const files = stable.map(([, entry]) => pathOf(`dist/${entry}.d.ts`));
const compilerOptions = { module: 'nodenext', target: 'ES2023', types: ['node'], skipLibCheck: true };
const silent = { default: { logLevel: ExtractorLogLevel.None } };

let compilerState: CompilerState | undefined;
for (const [index, [specifier]] of stable.entries()) {
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: pathOf('package.json'),
    configObject: {
      projectFolder: pathOf(''),
      mainEntryPointFilePath: files[index]!,
      compiler: { overrideTsconfig: { compilerOptions, files } },
      newlineKind: 'lf',
      apiReport: {
        enabled: true,
        reportFileName: specifier.replace('/', '-'),
        reportFolder: pathOf('scripts/package/api-reports'),
        reportTempFolder: pathOf('node_modules/.cache/api'),
      },
      messages: { extractorMessageReporting: silent, tsdocMessageReporting: silent },
    },
  });
  compilerState ??= CompilerState.create(config, { additionalEntryPoints: files });
  const { succeeded } = Extractor.invoke(config, {
    compilerState,
    localBuild: update,
    messageCallback(message) {
      // The other entries use the types of the main one.
      if (
        specifier === 'capcheck' &&
        message.messageId === 'ae-forgotten-export' &&
        /(Options|Settings)"/.test(message.text)
      )
        message.logLevel = ExtractorLogLevel.Error;
    },
  });
  if (succeeded) continue;
  console.error(`${specifier} does not match its report. If the change is intended: npm run api`);
  process.exitCode = 1;
}
