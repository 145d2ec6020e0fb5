// Kanboard 1.2.53 (commit 2cba210db). APP is its source folder. Needs PHP with pdo_mysql, mbstring, xml and gd.
import { command, defineTest, http, mariadb, Refused, workloads } from 'capcheck';

const env = {
  DB_DRIVER: 'mysql',
  DB_HOSTNAME: 'db',
  DB_PORT: '3306',
  DB_NAME: 'test',
  API_AUTHENTICATION_TOKEN: 'test',
  PHP_CLI_SERVER_WORKERS: '3',
};
const api = http.client({ baseUrl: 'http://web:8000', headers: { authorization: `Basic ${btoa('jsonrpc:test')}` } });

async function call<Result = number>(method: string, params: object): Promise<Result> {
  const request = { jsonrpc: '2.0', id: 1, method, params };
  const reply = await api.post<{ result?: Result | false }>('/jsonrpc.php', request);
  if (reply.result === undefined) throw new Error(JSON.stringify(reply));
  if (reply.result === false) throw new Refused(`${method} returned false`);
  return reply.result;
}

export default defineTest({
  nodes: {
    db: mariadb(),
    web: command(['php', '-S', '0.0.0.0:8000', '-t', process.env['APP']!], { env }),
  },
  async setup() {
    const project_id = await call('createProject', { name: 'Home' });
    const columns = (await call<{ id: number }[]>('getColumns', { project_id })).map(({ id }) => id);
    const tasks: number[] = [];
    for (const title of ['Paint', 'Clean']) tasks.push(await call('createTask', { project_id, title, tags: ['old'] }));
    return { project_id, columns, tasks };
  },
  workload: workloads.atomic(
    {
      create: ({ setup: { project_id }, caller }) => call('createTask', { project_id, title: `Task ${caller}` }),
      rename: ({ setup, caller }) => call('updateTask', { id: setup.tasks[0], title: `Title ${caller}` }),
      move: ({ setup: { project_id, tasks, columns }, caller }) =>
        call('moveTaskPosition', {
          project_id,
          task_id: tasks[caller],
          column_id: columns[1],
          position: 1,
          swimlane_id: 1,
        }),
      close: ({ setup }) => call('closeTask', { task_id: setup.tasks[0] }),
      remove: ({ setup }) => call('removeTask', { task_id: setup.tasks[0] }),
      tag: ({ setup: { project_id, tasks }, caller }) =>
        call('setTaskTags', { project_id, task_id: tasks[0], tags: [`tag ${caller}`] }),
      addSubtask: ({ setup, caller }) =>
        call('createSubtask', { task_id: setup.tasks[0], title: `Step ${caller}`, time_estimated: 1 + caller }),
      removeColumn: ({ setup }) => call('removeColumn', { column_id: setup.columns[1] }),
      list: ({ setup: { project_id } }) => call<object[]>('getAllTasks', { project_id, status_id: 1 }),
    },
    { accept: [{ table: 'project_daily_stats', column: 'avg_lead_time', reason: 'the age of the tasks' }] },
  ),
});
