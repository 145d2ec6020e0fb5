import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { deadLinksIn } from '../../../site/dead-links.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

test('a link is dead if its file or its anchor is missing', () => {
  const alive = ['', '#top', 'api/', 'api/index.html#Host', '/docs/api/#%C3%A9', 'https://example.org/gone#gone'];
  const dead = ['#Host', 'api/#host', 'api/#data', 'gone.html', '/api/'];
  const folder = temporaryFolder();
  mkdirSync(join(folder, 'api'));
  const links = [...alive, ...dead].map((link) => `<a class="link" href="${link}">text</a>`);
  writeFileSync(join(folder, 'index.html'), `<h1 id="top"></h1>${links.join('')}<img src="gone.png">`);
  writeFileSync(join(folder, 'api/index.html'), '<a id="Host" href="../#top"></a><h2 id="é"></h2><p data-id="data">');
  expect(deadLinksIn(folder, '/docs/')).toEqual([...dead, 'gone.png'].map((link) => `/docs/index.html: ${link}`));
});
