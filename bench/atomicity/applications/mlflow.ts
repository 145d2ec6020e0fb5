// MLflow 3.18.0. APP is a virtual environment with mlflow and psycopg2-binary.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const server = [
  ...[`${process.env['APP']}/bin/mlflow`, 'server', '--host', '0.0.0.0', '--port', '5000', '--workers', '1'],
  ...['--backend-store-uri', 'postgresql+psycopg2://postgres@db/postgres', '--allowed-hosts', '*'],
];
const env = { MLFLOW_DISABLE_TELEMETRY: 'true', MLFLOW_SERVER_ENABLE_JOB_EXECUTION: 'false' };
const api = http.client({ baseUrl: 'http://web:5000/api/2.0/mlflow' });
const name = 'forecast';

export default defineTest({
  nodes: { db: postgres(), web: command(server, { env, cwd: 'data' }) },
  async setup() {
    const { experiment_id } = await api.post<{ experiment_id: string }>('/experiments/create', { name: 'weather' });
    const { run } = await api.post<{ run: { info: { run_id: string } } }>('/runs/create', { experiment_id });
    await api.post('/registered-models/create', { name });
    for (const source of ['s3://models/a', 's3://models/b']) await api.post('/model-versions/create', { name, source });
    return { experiment_id, run_id: run.info.run_id };
  },
  workload: workloads.atomic({
    createRun: ({ setup: { experiment_id } }) => api.post('/runs/create', { experiment_id }),
    renameRun: ({ setup: { run_id }, caller }) => api.post('/runs/update', { run_id, run_name: `Name ${caller}` }),
    logMetric: ({ setup: { run_id }, caller }) =>
      api.post('/runs/log-metric', { run_id, key: 'loss', value: 5 - caller, step: caller, timestamp: 1 }),
    logParameter: ({ setup: { run_id }, caller }) =>
      api.post('/runs/log-parameter', { run_id, key: 'depth', value: `${caller}` }),
    deleteExperiment: ({ setup: { experiment_id } }) => api.post('/experiments/delete', { experiment_id }),
    createVersion: ({ caller }) => api.post('/model-versions/create', { name, source: `s3://models/${caller}` }),
    promote: ({ caller }) =>
      api.post('/model-versions/transition-stage', {
        name,
        version: `${caller + 1}`,
        stage: 'Production',
        archive_existing_versions: true,
      }),
    setAlias: () => api.post('/registered-models/alias', { name, alias: 'champion', version: '1' }),
    deleteVersion: () =>
      fetch('http://web:5000/api/2.0/mlflow/model-versions/delete', {
        method: 'DELETE',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ name, version: '1' }),
      }),
  }),
});
