import { hasProgram } from '../../support/machine.ts';
import type { Words } from './fact.ts';
import type { Folder } from './folder.ts';
import { isBuildOutput } from './localize.ts';
import { NEXT, type NodeModule } from './node-module.ts';
import { readManifest } from './sources/package-json.ts';

/** Sentences on what this machine lacks to run some commands. They name no installer, since each project has its own. */
export function findPrerequisites(
  app: Folder,
  commands: readonly Words[],
  module: NodeModule | undefined,
): readonly string[] {
  const programs = new Set(commands.flatMap((argv) => argv.slice(0, 1)));
  const usesNode = [...programs].some((program) => program === 'node' || program.includes('node_modules'));
  const isMissing = (name: string): boolean => !app.upwards(`node_modules/${name}`).some(app.has);
  const lacksPackages = usesNode && Object.keys(readManifest(app).dependencies ?? {}).some(isMissing);
  const outputs = [
    ...commands.flat().filter((word) => word.includes('/') && isBuildOutput(app, word)),
    ...(module?.main === NEXT ? ['.next/BUILD_ID'] : []),
  ];
  const usesGlobalPython =
    [...programs].some((program) => program.startsWith('python')) && process.env['VIRTUAL_ENV'] === undefined;
  return [
    ...(usesGlobalPython ? ["Activate a Python environment that has the service's packages."] : []),
    ...(lacksPackages ? [`Install the dependencies of ${app.pathOf('package.json')}.`] : []),
    ...Object.entries(module?.replace ?? {})
      .filter(([, substitute]) => isMissing(substitute))
      .map(([name, substitute]) => `Install the package ${substitute}, which replaces the native add-on ${name}.`),
    ...[...programs]
      .filter((program) => !hasProgram(program, app.absolute) && !(lacksPackages && program.includes('node_modules')))
      .map((program) => `Install ${program}, or activate the environment that has it.`),
    ...[...new Set(outputs)]
      .filter((path) => !app.has(path) && !app.has(`${path}.js`))
      .map((path) => `Build the service, since ${app.pathOf(path)} is missing.`),
  ];
}
