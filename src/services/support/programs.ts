/** Entry points of processes and worker threads, as `entryFile` takes them. The build bundles them. */
export const SERVICE_PROGRAMS = {
  serviceWorker: 'services/service-worker',
  prepareMain: 'services/simulated/commands/prepare-main',
  wasiWorker: 'services/hosts/wasi/wasi-worker',
  processWorker: 'services/maelstrom/engines/real-time/process-worker',
  liveDriver: 'services/live/driver/main',
  typescriptRegister: 'services/live/typescript/register',
  jitiRegister: 'services/live/typescript/register-jiti',
  postgresFront: 'services/stores/postgres/front',
  storeGateway: 'services/stores/gateway/main',
  tlsFront: 'services/live/tls-front',
  libraryServer: 'services/hosts/guest/library-server',
  paymentProvider: 'services/hosts/guest/payment-provider',
} as const;

/** The module that live Node processes load behind proxies. It is built as one CommonJS file, for `--require`. */
export const PRELOAD = 'services/live/proxies/preload';
