import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { packageFile, publicEntries } from '../../src/support/package-files.ts';

const ROOT = fileURLToPath(packageFile(''));

/** The messages of TypeScript 6 about modules, which are given by their absolute paths and their code. */
export function typeErrors(modules: ReadonlyMap<string, string>): readonly string[] {
  const configPath = `${ROOT}tsconfig.base.json`;
  const { options } = ts.convertCompilerOptionsFromJson(
    {
      ...(ts.readConfigFile(configPath, ts.sys.readFile).config as { compilerOptions: object }).compilerOptions,
      noEmit: true,
      isolatedDeclarations: false,
      declaration: false,
      noUnusedLocals: false,
      paths: Object.fromEntries(
        Object.entries(publicEntries()).map(([name, entry]) => [name, [`${ROOT}src/${entry}.ts`]]),
      ),
    },
    ROOT,
  );
  const host = ts.createCompilerHost(options);
  const readFile = host.readFile.bind(host);
  const fileExists = host.fileExists.bind(host);
  host.readFile = (path) => modules.get(path) ?? readFile(path);
  host.fileExists = (path) => modules.has(path) || fileExists(path);
  host.getSourceFile = (path, version) => {
    const text = host.readFile(path);
    return text === undefined ? undefined : ts.createSourceFile(path, text, version);
  };
  const program = ts.createProgram([...modules.keys()], options, host);
  return [...modules.keys()].flatMap((path) => {
    const source = program.getSourceFile(path);
    const found = [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
    return found.map(
      ({ messageText }) => `${path.slice(ROOT.length)}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`,
    );
  });
}
