// Miniflux 2.3.5. APP is a folder with the program `miniflux`.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

/** A feed that has one more article if the reader says that it knows an earlier version. */
const BLOG = `require('node:http').createServer(({ headers }, response) => {
  const ids = headers['if-none-match'] ? [1, 2, 3] : [1, 2];
  const items = ids.map((id) => '<item><title>Article</title><link>https://example.com/' + id + '</link></item>');
  response.setHeader('etag', ids.length).end('<rss version="2.0"><channel><title>Blog</title>' + items.join('') + '</channel></rss>');
}).listen(80)`;

const env = {
  DATABASE_URL: 'postgres://postgres@db/postgres?sslmode=disable',
  LISTEN_ADDR: '0.0.0.0:8080',
  RUN_MIGRATIONS: '1',
  CREATE_ADMIN: '1',
  ADMIN_USERNAME: 'ada',
  ADMIN_PASSWORD: 'lovelace',
  FETCHER_ALLOW_PRIVATE_NETWORKS: '1',
};
const baseUrl = 'http://web:8080/v1';
const api = ({ token }: { token: string }) => http.client({ baseUrl, headers: { 'x-auth-token': token } });

export default defineTest({
  nodes: {
    db: postgres(),
    blog: command(['node', '-e', BLOG], { aliases: ['blog.example.com'] }),
    web: command([`${process.env['APP']}/miniflux`], { env }),
  },
  async setup() {
    const ada = http.client({ baseUrl, headers: { authorization: `Basic ${btoa('ada:lovelace')}` } });
    const { token } = await ada.post<{ token: string }>('/api-keys', { description: 'test' });
    const { id: category } = await ada.post<{ id: number }>('/categories', { title: 'News' });
    const { feed_id: feed } = await ada.post<{ feed_id: number }>('/feeds', {
      feed_url: 'http://blog.example.com/one',
      category_id: 1,
    });
    const { entries } = await ada.get<{ entries: { id: number }[] }>('/entries');
    return { token, category, feed, entry: entries[0]!.id };
  },
  workload: workloads.atomic({
    subscribe: ({ setup }) =>
      api(setup).post('/feeds', { feed_url: 'http://blog.example.com/two', category_id: setup.category }),
    rename: ({ setup, caller }) => api(setup).put(`/feeds/${setup.feed}`, { title: `Title ${caller}` }),
    move: ({ setup }) => api(setup).put(`/feeds/${setup.feed}`, { category_id: setup.category }),
    refresh: ({ setup }) => api(setup).put(`/feeds/${setup.feed}/refresh`),
    unsubscribe: ({ setup }) => api(setup).delete(`/feeds/${setup.feed}`),
    markRead: ({ setup }) => api(setup).put(`/feeds/${setup.feed}/mark-all-as-read`),
    star: ({ setup }) => api(setup).put(`/entries/${setup.entry}/bookmark`),
    createCategory: ({ setup }) => api(setup).post('/categories', { title: 'Sport' }),
    deleteCategory: ({ setup }) => api(setup).delete(`/categories/${setup.category}`),
  }),
});
