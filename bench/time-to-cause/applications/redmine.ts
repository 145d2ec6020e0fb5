// Redmine 5.0.4 (Ruby, Rails). APP is its folder, as for bench/atomicity. The database of its dump has the default data,
// the REST API enabled, and no forced change of password.
import { command, defineTest, defineWorkload, invariant, postgres } from 'capcheck';
import { request } from './request.ts';

type Reply = { readonly issue: { readonly id: number; readonly journals: readonly { readonly notes: string }[] } };

const app = `${process.env['APP']}`;
const env = {
  RAILS_ENV: 'production',
  RAILS_LOG_TO_STDOUT: '1',
  DATABASE_URL: 'postgres://postgres@db/redmine',
  SECRET_KEY_BASE: 'test',
};
const call = (method: string, path: string, body?: object): Promise<Reply> =>
  request(method, `http://web:3000${path}`, body, { authorization: `Basic ${btoa('admin:admin')}` });

export default defineTest({
  nodes: {
    db: postgres({ schema: `${app}.sql` }),
    web: command(['puma', '--dir', app, '-b', 'tcp://0.0.0.0:3000'], { env }),
  },
  async setup() {
    await call('POST', '/projects.json', { project: { name: 'p', identifier: 'p' } });
    return (await call('POST', '/issues.json', { issue: { project_id: 'p', subject: 's' } })).issue.id;
  },
  workload: defineWorkload({
    comment: { input: ({ id }) => ({ notes: `note ${id}` }), rejections: ['conflict'] },
    list: { access: 'read', final: true, weight: 0 },
  }),
  client: ({ setup }) => ({
    comment: (issue) => call('PUT', `/issues/${setup}.json`, { issue }),
    list: async () =>
      (await call('GET', `/issues/${setup}.json?include=journals`)).issue.journals.map(({ notes }) => notes),
  }),
  guarantees: [
    invariant('no comment is lost', ({ ok, final }) =>
      ok('comment').every(({ input }) => (final('list') as unknown as string[]).includes(input.notes)),
    ),
  ],
});
