import { readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { damageFolder } from '../../../../src/services/live/driver/file-damage.ts';
import { writeFiles } from '../../../../src/services/support/folder-image.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { temporaryFolder } from '../../../helpers/temporary-folder.ts';

const CONTENT = 'x'.repeat(700);

test.for(['bit-rot', 'truncated-file', 'misdirected-write'] as const)(
  '%s hits only a file that the server wrote',
  async (kind) => {
    for (let seed = 0; seed < 10; seed++) {
      const disk = temporaryFolder();
      writeFiles(disk, {
        'data/wal/1': CONTENT,
        'data/settings': CONTENT,
        'data/server.log': CONTENT,
        'outside/file': CONTENT,
        'changes/empty': '',
      });
      utimesSync(join(disk, 'data/settings'), 1, 1);
      symlinkSync('../outside', join(disk, 'data/folder-link'));
      symlinkSync('../outside/file', join(disk, 'data/file-link'));
      const random = new Random(String(seed));
      expect(
        await damageFolder(disk, 1_000, { kind, logFiles: ['server.log'], randomInt: (bound) => random.below(bound) }),
      ).toMatchObject({
        path: 'data/wal/1',
      });
      const damaged = readFileSync(join(disk, 'data/wal/1'), 'latin1');
      expect(damaged).not.toBe(CONTENT);
      expect(Math.sign(damaged.length - CONTENT.length)).toBe(kind === 'truncated-file' ? -1 : 0);
    }
  },
);
