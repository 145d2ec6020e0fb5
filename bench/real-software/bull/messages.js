import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bull';
import { recordEffect } from 'capcheck/runtime';

const queue = new Queue('messages', 'redis://redis:6379').on('error', console.error);
const running = new Set();

async function send(job) {
  running.add(job.data.id);
  await sleep(Math.random() * 100);
  running.delete(job.data.id);
}
void queue.process('mail', send);
void queue.process('sms', send);

async function shutDown() {
  await queue.close();
  recordEffect('closed', { running: [...running] });
  process.exit(0);
}
process.on('SIGTERM', () => void shutDown());

export async function add({ id, name }) {
  await queue.add(name, { id });
}
