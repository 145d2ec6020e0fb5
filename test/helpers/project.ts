import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { temporaryFolder } from './temporary-folder.ts';

const require = createRequire(import.meta.url);

/** The files that make this repository's TypeScript that of a project. */
export const TYPESCRIPT: Readonly<Record<string, string>> = {
  'node_modules/typescript/package.json': readFileSync(require.resolve('typescript/package.json'), 'utf8'),
  'node_modules/typescript/lib/typescript.js': `module.exports = require(${JSON.stringify(require.resolve('typescript'))});`,
};

/** Writes files by their relative paths, by default to a new temporary folder, and returns the folder. */
export function writeProject(files: Readonly<Record<string, string>>, folder: string = temporaryFolder()): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** A program that prints the metadata of its decorated properties, the fields of an instance, and a line number. */
export const DECORATED: Readonly<Record<string, string>> = {
  'base.json': '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
  'tsconfig.json': '{ "extends": "./base.json", "compilerOptions": { "target": "es2020", "baseUrl": "." } }',
  'lib/index.ts': `export * from './types.js';`,
  'lib/types.ts': `export enum Role { Admin = 'admin' } export type Id = number; export interface Tags {} export class Team {}`,
  'app.ts': `import { Id, Role, Tags, Team } from 'lib';
    const types: string[] = [];
    Object.assign(Reflect, { metadata: (_: string, type: Function) => () => void types.push(type.name) });
    const column: PropertyDecorator = () => {};
    class User {
      @column id!: Id;
      @column role: Role = Role.Admin;
      @column tags?: Tags;
      @column team!: Team;
      @column born!: Date;
    }
    // The next line is the 13th.
    console.log(types.join(), Object.keys(new User()).join(), /app.ts:(\\d+)/.exec(new Error().stack!)![1]);`,
};
