import { writeFile } from 'node:fs/promises';
import { GENERATED, locationOf } from './generated-files.ts';

for (const { path, generate } of GENERATED) await writeFile(locationOf(path), await generate());
