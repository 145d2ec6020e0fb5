// Copies the histories from Porcupine's Go module into a folder, with a manifest of the verdicts that its tests expect.
// Run: node .ci/porcupine-corpus.mjs MODULE FOLDER
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const [source, folder] = process.argv.slice(2);
const tests = readFileSync(join(source, 'porcupine_test.go'), 'utf8');

const etcd = [...tests.matchAll(/^\tcheckJepsen\(t, (\d+), (true|false)\)/gm)].map(([, number, verdict]) => ({
  file: `etcd_${number.padStart(3, '0')}.log`,
  format: 'jepsen-log',
  spec: 'cas-register',
  initial: null,
  linearizable: verdict === 'true',
}));
const keyValue = [...tests.matchAll(/^\tcheckKv\(t, "([\w-]+)", (true|false), true\)/gm)].map(([, name, verdict]) => ({
  file: `${name}.txt`,
  format: 'edn',
  spec: 'string-kv-append',
  initial: '',
  linearizable: verdict === 'true',
}));

mkdirSync(folder, { recursive: true });
for (const [from, histories] of Object.entries({ jepsen: etcd, kv: keyValue }))
  for (const { file } of histories)
    writeFileSync(join(folder, file), readFileSync(join(source, 'test_data', from, file)));
writeFileSync(join(folder, 'manifest.json'), JSON.stringify({ histories: [...etcd, ...keyValue] }));
