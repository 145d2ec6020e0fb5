import { posix } from 'node:path';
import { DockerfileParser, From, type Instruction, PropertyInstruction } from 'dockerfile-ast';
import type { Texts, Words } from '../fact.ts';
import { type Folder, prefer } from '../folder.ts';
import { interpolate } from './interpolate.ts';

/** One stage of a Dockerfile, with all that it inherits. */
export interface Image {
  readonly source: string;
  workdir: string;
  env: Texts;
  entrypoint: Words;
  command: Words;
  ports: readonly number[];
  healthCheck: string;
  /** Paths in the image, each with the path from the root of the repository that was copied there. */
  copies: readonly (readonly [inImage: string, inRepository: string])[];
  /** Paths in the image that another stage has built. */
  built: readonly string[];
}

export interface Build {
  /** Like `context`, from the root. */
  readonly file: string;
  readonly context: string;
  readonly target?: string | undefined;
  readonly args?: Texts;
}

const DOCKERFILE = /(^|[/.])(Docker|Container)file([.-](?!dockerignore)[\w.-]+)?$/i;
const OTHER_PURPOSE =
  /test|e2e|\bci\b|debian|rpm|nginx|front|client|proxy|traefik|postgres|mysql|\bdb\b|redis|worker|playwright/i;

/** The Dockerfile that most likely runs the application in a folder. */
export function findDockerfile(app: Folder): Build | undefined {
  const { root } = app;
  const isNear = (file: string): boolean =>
    ['.', app.path].includes(posix.dirname(file)) || /(docker|deploy|build|compose)\w*\//i.test(file);
  const files = root.find(DOCKERFILE).filter((file) => isNear(file) && !OTHER_PURPOSE.test(file));
  const file = prefer(
    files,
    (one) => posix.dirname(one) === app.path,
    (one) => posix.basename(one) === 'Dockerfile',
    (one) => !one.includes('dev'),
  );
  return file === undefined ? undefined : { file, context: posix.dirname(file) === app.path ? app.path : '.' };
}

export function readDockerfile(root: Folder, { file, context, target, args: given }: Build): Image {
  const empty: Image = {
    source: file,
    workdir: '/',
    env: {},
    entrypoint: [],
    command: [],
    ports: [],
    healthCheck: '',
    copies: [],
    built: [],
  };
  const stages = new Map<string | null | undefined, Image>();
  const args: Record<string, string> = { ...given };
  let image = { ...empty };
  const expand = (text: string): string => interpolate(text, (name) => image.env[name] ?? args[name]);
  for (const instruction of DockerfileParser.parse(root.read(file)).getInstructions()) {
    if (instruction instanceof From) {
      image = { ...(stages.get(expand(instruction.getImage() ?? '')) ?? empty) };
      stages.set(instruction.getBuildStage(), image);
    } else if (instruction instanceof PropertyInstruction) {
      for (const property of instruction.getProperties()) {
        const name = property.getName();
        const value = expand(property.getValue() ?? '');
        if (instruction.getKeyword() === 'ARG') args[name] ??= value;
        if (instruction.getKeyword() === 'ENV') image.env = { ...image.env, [name]: value };
      }
    } else apply(image, instruction, expand, context);
  }
  return stages.get(target) ?? image;
}

function apply(image: Image, instruction: Instruction, expand: (text: string) => string, context: string): void {
  const keyword = instruction.getKeyword();
  const text = instruction.getArgumentsContent() ?? '';
  const words = (listOf(text) ?? instruction.getArguments().map((argument) => argument.getValue())).map(expand);
  if (keyword === 'WORKDIR') image.workdir = posix.resolve(image.workdir, expand(text).replaceAll('"', ''));
  else if (keyword === 'CMD') image.command = listOf(text) ?? ['sh', '-c', text];
  else if (keyword === 'ENTRYPOINT') image.entrypoint = listOf(text) ?? ['sh', '-c', text];
  else if (keyword === 'EXPOSE') image.ports = [...image.ports, ...words.map((word) => Number.parseInt(word, 10))];
  else if (keyword === 'HEALTHCHECK') image.healthCheck = text;
  else if (keyword === 'COPY' || keyword === 'ADD') {
    const to = posix.resolve(image.workdir, words.pop() ?? '.');
    if (instruction.getTextContent().includes('--from=')) image.built = [...image.built, to];
    else image.copies = [...image.copies, ...words.map((from) => [to, posix.join(context, from)] as const)];
  }
}

/** Like Docker, this takes invalid JSON for a command of the shell. */
function listOf(text: string): Words | undefined {
  try {
    return text.startsWith('[') ? (JSON.parse(text) as unknown[]).map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** The front ends that the image has and the checkout lacks, as paths from the application's folder. */
export function missingAssets(app: Folder, { built, workdir }: Image): readonly string[] {
  const paths = built.map((path) => posix.relative(workdir, path));
  return paths.filter((path) => /^(?!\.\.).*(front|static|public|assets|client|\bui\b)/.test(path) && !app.has(path));
}

/** The folder in which the image starts its command, if that is below the application's, as `src` often is. */
export function workingFolder(app: Folder, { copies, workdir }: Image): Folder {
  const paths = copies
    .filter(([to]) => workdir.startsWith(`${to}/`))
    .map(([to, from]) => app.pathTo(posix.join(from, posix.relative(to, workdir))));
  return app.at(paths.find((path) => !path.startsWith('..') && app.list(path).length > 0) ?? '.');
}

/** The file that a command means by a path, as a path from the application's folder; undefined if the repository lacks it. */
export function locateFile(app: Folder, image: Image | undefined, path: string): string | undefined {
  const { root } = app;
  const isRelative = !path.startsWith('/');
  if (isRelative && app.hasFile(path)) return posix.normalize(path);
  const inImage = posix.resolve(image?.workdir ?? '/', path);
  const copied = (image?.copies ?? []).flatMap(([to, from]) => {
    const rest = posix.relative(to, inImage);
    if (!rest.startsWith('..'))
      return rest === posix.basename(from) ? [from, posix.join(from, rest)] : [posix.join(from, rest)];
    return to.endsWith(`/bin/${path}`) ? [from] : [];
  });
  // Files also reach an image through other stages and volumes, so the longest end of the path has to do.
  const ends = /\/|\.(sh|py|ini)$/.test(path)
    ? inImage.split('/').map((_, i, parts) => parts.slice(i + 1).join('/'))
    : [];
  const found =
    [...copied.reverse(), ...ends.flatMap((end) => [app.pathOf(end), end])].find(root.hasFile) ??
    (/\.(sh|ini)$|manage\.py$/.test(path)
      ? root.files.find((file) => posix.basename(file) === posix.basename(path))
      : undefined);
  return found && app.pathTo(found);
}
