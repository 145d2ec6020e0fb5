// Finds a cache that serves deleted data: a reader fetches a row, the post is deleted, and the reader caches the row.
//   npx capcheck run examples/cache/cache.ts
import {
  boundedStaleness,
  defineTest,
  entry,
  http,
  HttpError,
  ignoringMisses,
  node,
  postgres,
  redis,
  type Workload,
} from 'capcheck';

interface Post {
  readonly id: string;
  readonly body: string | null;
}

type Id = Pick<Post, 'id'>;

const accesses = ignoringMisses({
  reads: { read: entry.fields('id', 'body') },
  writes: { create: entry.fields('id', 'body'), delete: entry.fields('id') },
});

/** No read returns a post whose deletion was acknowledged before the read began. */
const posts: Workload<{ create(post: Post): unknown; read(post: Id): Post; delete(post: Id): unknown }> = {
  name: 'posts',
  operations: { create: { access: 'write' }, read: { access: 'read' }, delete: { access: 'write' } },
  guarantees: [boundedStaleness({ bound: { versions: 0 }, operations: accesses })],
  generator(random) {
    const ids: string[] = [];
    return {
      next(n) {
        // Every fourth post stays, so that each run has reads with a result to check.
        if (n % 5 > 0 && ids.length > 0)
          return [ids.length % 4 === 0 || random.percent(65) ? 'read' : 'delete', { id: ids.at(-1) }];
        ids.push(`post-${n}`);
        return ['create', { id: `post-${n}`, body: `text ${n}` }];
      },
      final: (client) => (client === 0 ? ids.map((id) => ['read', { id }]) : []),
    };
  },
};

export const env = { DATABASE_URL: 'postgres://postgres@db/blog', REDIS_URL: 'redis://cache' };

export default defineTest({
  nodes: {
    db: postgres({ schema: './schema.sql' }),
    cache: redis(),
    api: node('./server.js', { count: 2, env }),
  },
  workload: posts,
  operations: 40,
  client({ pick }) {
    const url = (id: string): string => `http://${pick('api')}:3000/posts/${id}`;
    return {
      create: ({ id, body }) => http.put(url(id), { body }),
      delete: ({ id }) => http.delete(url(id)),
      async read({ id }) {
        try {
          return { id, body: (await http.get<Post>(url(id))).body };
        } catch (error) {
          if (error instanceof HttpError && error.status === 404) return { id, body: null };
          throw error;
        }
      },
    };
  },
});
