// Vendure 3.7.3, with its cache and sessions in Redis. APP is a folder in which @vendure/core, pg and ioredis are installed.
import { command, defineTest, http, postgres, redis, Refused, workloads } from 'capcheck';

const SERVER = `const { bootstrap, dummyPaymentHandler, Populator, RedisCachePlugin } = require('@vendure/core');
bootstrap({
  apiOptions: { port: 3000 },
  authOptions: { tokenMethod: 'cookie', superadminCredentials: { identifier: 'ada', password: 'lovelace' } },
  dbConnectionOptions: { type: 'postgres', url: 'postgres://postgres@db/postgres', synchronize: true },
  paymentOptions: { paymentMethodHandlers: [dummyPaymentHandler] },
  plugins: [RedisCachePlugin.init({ redisOptions: { host: 'cache' } })],
}).then((app) => app.get(Populator).populateInitialData({
  defaultLanguage: 'en', defaultZone: 'Europe', collections: [],
  countries: [{ name: 'Austria', code: 'AT', zone: 'Europe' }],
  taxRates: [{ name: 'Standard', percentage: 20 }],
  shippingMethods: [{ name: 'Mail', price: 500 }],
  paymentMethods: [{ name: 'card', handler: { code: dummyPaymentHandler.code, arguments: [{ name: 'automaticSettle', value: 'true' }] } }],
}))`;

type Cookies = Record<string, string>;

/** Sends a mutation, and updates the cookies of its session. */
async function mutate(api: 'admin' | 'shop', cookies: Cookies, mutation: string): Promise<void> {
  const client = http.client({ baseUrl: 'http://web:3000', cookies });
  const query = `mutation { result: ${mutation} { type: __typename } }`;
  const { data, errors } = await client.post<{ data: { result: { type?: string } }; errors?: Error[] }>(`/${api}-api`, {
    query,
  });
  if (errors !== undefined) throw new Error(errors[0]!.message);
  if (data.result.type?.endsWith('Error')) throw new Refused(data.result.type);
  Object.assign(cookies, client.cookies);
}

const addItem = (variant: number) => `addItemToOrder(productVariantId: ${variant}, quantity: 1)`;
const CHECK_OUT = 'transitionOrderToState(state: "ArrangingPayment")';

export default defineTest({
  nodes: {
    db: postgres(),
    cache: redis(),
    web: command(['node', 'server.cjs'], {
      cwd: 'data',
      files: { 'server.cjs': SERVER },
      env: { NODE_PATH: `${process.env['APP']}/node_modules`, VENDURE_DISABLE_TELEMETRY: 'true' },
      ready: async () =>
        JSON.stringify(
          await http.post('http://web:3000/shop-api', { query: '{ activePaymentMethods { code } }' }),
        ).includes('card'),
    }),
  },
  async setup() {
    const [admin, cart, buyer]: [Cookies, Cookies, Cookies] = [{}, {}, {}];
    await mutate('admin', admin, 'login(username: "ada", password: "lovelace")');
    for (const [i, name] of ['lamp', 'desk'].entries()) {
      const text = `languageCode: en, name: "${name}"`;
      await mutate(
        'admin',
        admin,
        `createProduct(input: { translations: [{ ${text}, slug: "${name}", description: "" }] })`,
      );
      const variant = `productId: ${i + 1}, sku: "${name}", price: 1000, stockOnHand: 10, translations: [{ ${text} }]`;
      await mutate('admin', admin, `createProductVariants(input: [{ ${variant} }])`);
    }
    for (const [name, session] of Object.entries({ cart, buyer })) {
      await mutate('shop', session, addItem(1));
      await mutate(
        'shop',
        session,
        `setCustomerForOrder(input: { emailAddress: "${name}@example.com", firstName: "A", lastName: "B" })`,
      );
      await mutate('shop', session, 'setOrderShippingMethod(shippingMethodId: [1])');
    }
    await mutate('shop', buyer, CHECK_OUT);
    return { admin, cart, buyer };
  },
  workload: workloads.atomic({
    addItem: ({ setup }) => mutate('shop', { ...setup.cart }, addItem(2)),
    setQuantity: ({ setup, caller }) =>
      mutate('shop', { ...setup.cart }, `adjustOrderLine(orderLineId: 1, quantity: ${2 + caller})`),
    checkOut: ({ setup }) => mutate('shop', { ...setup.cart }, CHECK_OUT),
    pay: ({ setup }) =>
      mutate('shop', { ...setup.buyer }, 'addPaymentToOrder(input: { method: "card", metadata: {} })'),
    cancel: ({ setup }) => mutate('admin', { ...setup.admin }, 'cancelOrder(input: { orderId: 2 })'),
    restock: ({ setup, caller }) =>
      mutate('admin', { ...setup.admin }, `updateProductVariants(input: [{ id: 1, stockOnHand: ${20 + caller} }])`),
    rename: ({ setup, caller }) =>
      mutate(
        'admin',
        { ...setup.admin },
        `updateProduct(input: { id: ${caller + 1}, translations: [{ languageCode: en, slug: "sale" }] })`,
      ),
  }),
});
