// Redmine 5.0.4 (Ruby, Rails). APP is its folder; Debian's packages redmine, redmine-pgsql and puma have all that it needs,
// except for a config/database.yml that names the adapter postgresql.
import { command, defineTest, http, postgres, workloads } from 'capcheck';

const key = 'a'.repeat(40);
const env = {
  RAILS_ENV: 'production',
  RAILS_LOG_TO_STDOUT: '1',
  DATABASE_URL: 'postgres://postgres@db/redmine',
  SECRET_KEY_BASE: 'test',
};
const fixtures = `
ActiveRecord::Migration.verbose = false
ActiveRecord::Base.connection.migration_context.migrate
ActiveRecord::Base.descendants.each(&:reset_column_information)
Redmine::DefaultData::Loader.load("en")
Setting.rest_api_enabled = "1"
User.update_all(must_change_passwd: false)
Token.create!(user: User.find_by_login("admin"), action: "api").update_column(:value, "${key}")`;
const migrate = [['ruby', 'bin/rails', 'runner', fixtures]];

const api = http.client({ baseUrl: 'http://api:3000', headers: { 'x-redmine-api-key': key } });
const create = (issue: object) =>
  api.post<{ issue: { id: number } }>('/issues.json', { issue: { project_id: 'p', ...issue } });

export default defineTest({
  nodes: {
    db: postgres(),
    api: command(['puma', '-b', 'tcp://0.0.0.0:3000'], { env, migrate, cwd: `${process.env['APP']}` }),
  },
  async setup() {
    await api.post('/projects.json', { project: { name: 'p', identifier: 'p' } });
    return [(await create({ subject: 'one' })).issue.id, (await create({ subject: 'two' })).issue.id];
  },
  workload: workloads.atomic({
    edit: ({ setup: [id], caller }) =>
      api.put(`/issues/${id}.json`, { issue: caller ? { subject: 'new' } : { description: 'text' } }),
    close: ({ setup: [id] }) => api.put(`/issues/${id}.json`, { issue: { status_id: 5 } }),
    subtask: ({ setup: [id], caller }) => create({ subject: `child ${caller}`, parent_issue_id: id }),
    block: ({ setup: ids, caller }) =>
      api.post(`/issues/${ids[caller]}/relations.json`, {
        relation: { issue_to_id: ids[1 - caller], relation_type: 'blocks' },
      }),
    logTime: ({ setup: [id], caller }) =>
      api.post('/time_entries.json', { time_entry: { issue_id: id, hours: 1 + caller, activity_id: 9 } }),
    version: () => api.post('/projects/p/versions.json', { version: { name: '1.0' } }),
    remove: ({ setup: [id] }) => api.delete(`/issues/${id}.json`),
  }),
});
