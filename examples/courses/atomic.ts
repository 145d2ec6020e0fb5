import { defineTest, http, node, postgres, workloads } from 'capcheck';

const api = http.client({ baseUrl: 'http://api:3000' });

export default defineTest({
  name: 'courses',
  nodes: {
    db: postgres({ schema: './schema.sql' }),
    api: node('./server.mjs', { env: { DATABASE_URL: 'postgres://postgres@db/school' } }),
  },
  setup: () => api.post('/courses', { title: 'Logic', room: 'A1', seats: 1 }),
  workload: workloads.atomic({
    rename: ({ setup, caller }) => api.patch(`/courses/${setup.id}`, { title: `Logic ${caller}` }),
    move: ({ setup, caller }) => api.patch(`/courses/${setup.id}`, { room: `B${caller}` }),
    enroll: ({ setup, caller }) => api.post(`/courses/${setup.id}/students`, { student: `student ${caller}` }),
  }),
});
