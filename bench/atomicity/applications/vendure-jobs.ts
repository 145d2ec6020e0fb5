// Vendure 3.7.3, with a BullMQ worker that updates the search index. APP is a folder in which @vendure/core,
// @vendure/job-queue-plugin, bullmq 5, pg and ioredis are installed.
import { setTimeout as sleep } from 'node:timers/promises';
import { command, defineTest, http, postgres, redis, workloads } from 'capcheck';

const MAIN = `const { bootstrap, bootstrapWorker, DefaultSearchPlugin, Populator } = require('@vendure/core');
const { BullMQJobQueuePlugin } = require('@vendure/job-queue-plugin/package/bullmq');
const task = process.argv[2];
const config = {
  apiOptions: { port: 3000 },
  authOptions: { tokenMethod: 'cookie', cookieOptions: { secret: 'cookies' }, superadminCredentials: { identifier: 'ada', password: 'lovelace' } },
  dbConnectionOptions: { type: 'postgres', url: 'postgres://postgres@db/postgres', synchronize: task === 'migrate' },
  paymentOptions: { paymentMethodHandlers: [] },
  plugins: [DefaultSearchPlugin.init({}), BullMQJobQueuePlugin.init({ connection: { host: 'queue', maxRetriesPerRequest: null } })],
};
if (task === 'serve') bootstrap(config);
if (task === 'work') bootstrapWorker(config).then((worker) => worker.startJobQueue());
if (task === 'migrate') bootstrap(config).then((app) => app.get(Populator).populateInitialData({
  defaultLanguage: 'en', defaultZone: 'Europe', collections: [], shippingMethods: [], paymentMethods: [],
  countries: [{ name: 'Austria', code: 'AT', zone: 'Europe' }],
  taxRates: [{ name: 'Standard', percentage: 20 }],
})).then(() => process.exit());`;

const options = {
  cwd: 'data',
  files: { 'main.cjs': MAIN },
  env: { NODE_PATH: `${process.env['APP']}/node_modules`, VENDURE_DISABLE_TELEMETRY: 'true' },
};
const admin = http.client({ baseUrl: 'http://web:3000', cookies: {} });

async function send<Data>(query: string): Promise<Data> {
  const { data, errors } = await admin.post<{ data: Data; errors?: Error[] }>('/admin-api', { query });
  if (errors !== undefined) throw new Error(errors[0]!.message);
  return data;
}

const mutate = (mutation: string) => send(`mutation { ${mutation} { __typename } }`);
const search = () => send<{ search: { items: unknown[] } }>('{ search(input: {}) { items { productName sku } } }');

export default defineTest({
  nodes: {
    db: postgres(),
    queue: redis(),
    web: command(['node', 'main.cjs', 'serve'], { ...options, migrate: [['node', 'main.cjs', 'migrate']] }),
    worker: command(['node', 'main.cjs', 'work'], options),
  },
  async setup() {
    const text = 'languageCode: en, name: "lamp"';
    await mutate('login(username: "ada", password: "lovelace")');
    await mutate(`createProduct(input: { translations: [{ ${text}, slug: "lamp", description: "" }] })`);
    await mutate(
      `createProductVariants(input: [{ productId: 1, sku: "lamp", price: 1000, translations: [{ ${text} }] }])`,
    );
    while ((await search()).search.items.length === 0) await sleep(100);
  },
  workload: workloads.atomic(
    {
      rename: ({ caller }) =>
        mutate(`updateProduct(input: { id: 1, translations: [{ languageCode: en, name: "lamp ${caller}" }] })`),
      removeVariant: () => mutate('deleteProductVariant(id: 1)'),
    },
    {
      // Vendure keeps its own index of BullMQ's jobs, and updates it in listeners that share one connection.
      queues: [
        {
          name: 'vendure',
          prefix: '',
          jobs: [
            {
              table: 'bull:vendure-job-queue:*',
              where: { data: /^/, opts: /^/ },
              columns: ['name'],
              states: { finished: { returnvalue: /^/ }, failed: { failedReason: /^/ } },
            },
          ],
          records: ['bull:vendure-job-queue:*', 'vendure:cancelled-jobs'],
          dequeues: [/^EVAL (?!.*:stalled-check)(?=.*:active ).*:stalled /],
          bookkeeping: [/^(?!EVAL .*:id )/],
        },
      ],
    },
  ),
});
