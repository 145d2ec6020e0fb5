// A worker for tests of the thread executor: a run with seed 5 kills its thread.
export default function work(requests) {
  if (requests.some(({ seed }) => seed === 5)) process.exit(1);
  return requests.map((request) => ({ broken: { request, message: 'done' } }));
}
