// WordPress 6.1.17, from Debian. APP is its folder. Needs PHP with mysqli.
import { command, defineTest, http, mariadb, workloads } from 'capcheck';

/** Takes the place of wp-config.php and index.php. The path /install returns a password for the API. */
const ROUTER = `<?php
foreach ([
  'ABSPATH' => getenv('APP') . '/', 'WP_HOME' => 'http://web:8000', 'WP_SITEURL' => 'http://web:8000',
  'DB_HOST' => getenv('DB_HOST'), 'DB_NAME' => 'test', 'DB_USER' => 'root', 'DB_PASSWORD' => '', 'DB_CHARSET' => 'utf8mb4',
  'WP_ENVIRONMENT_TYPE' => 'local', 'DISABLE_WP_CRON' => true, 'WP_HTTP_BLOCK_EXTERNAL' => true,
  'WP_INSTALLING' => $_SERVER['REQUEST_URI'] === '/install',
] as $name => $value) define($name, $value);
$table_prefix = 'wp_';
function wp_mail() {}
require ABSPATH . 'wp-settings.php';
if (!WP_INSTALLING) return wp();
add_filter('pre_http_request', fn () => new WP_Error('offline'));
require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('Blog', 'ada', 'ada@example.com', false);
echo WP_Application_Passwords::create_new_application_password(1, ['name' => 'test'])[0];
`;

const api = ({ password }: { password: string }) =>
  http.client({
    baseUrl: 'http://web:8000/?rest_route=/wp/v2',
    headers: { authorization: `Basic ${btoa(`ada:${password}`)}` },
  });

export default defineTest({
  nodes: {
    db: mariadb(),
    web: command(['php', '-S', '0.0.0.0:8000', 'router.php'], {
      cwd: 'data',
      files: { 'router.php': ROUTER },
      env: { APP: process.env['APP']!, DB_HOST: 'db:3306', PHP_CLI_SERVER_WORKERS: '3' },
    }),
  },
  async setup() {
    const password = await http.post<string>('http://web:8000/install');
    const create = async (path: string, body: object) => (await api({ password }).post<{ id: number }>(path, body)).id;
    const tags = [await create('/tags', { name: 'red' }), await create('/tags', { name: 'blue' })];
    const post = await create('/posts', { title: 'First', content: 'Text', status: 'publish' });
    return { password, tags, post };
  },
  workload: workloads.atomic({
    publish: ({ setup, caller }) =>
      api(setup).post('/posts', { title: 'News', content: `By ${caller}`, status: 'publish' }),
    rename: ({ setup, caller }) => api(setup).patch(`/posts/${setup.post}`, { title: `Title ${caller}` }),
    tag: ({ setup, caller }) => api(setup).patch(`/posts/${setup.post}`, { tags: [setup.tags[caller]] }),
    trash: ({ setup }) => api(setup).delete(`/posts/${setup.post}`),
    comment: ({ setup, caller }) => api(setup).post('/comments', { post: setup.post, content: `Comment ${caller}` }),
    createTag: ({ setup }) => api(setup).post('/tags', { name: 'green' }),
    deleteTag: ({ setup }) => api(setup).delete(`/tags/${setup.tags[0]}&force=true`),
    list: ({ setup }) => api(setup).get('/posts'),
  }),
});
