// Finds a data race in a Go service with Go's race detector. All replies are correct, so only the log shows it.
//   go build -C examples/go-race -race
//   npx capcheck live examples/go-race/hits.ts
//   npx capcheck live examples/go-race/hits.ts --variant fixed
import { command, defineTest, http, noLogLine, workloads } from 'capcheck';

const requires = [{ program: './hits', install: 'run "go build -race" in the folder of the test' }];

export const buggy = defineTest({
  nodes: { api: command(['./hits'], { requires }) },
  workload: workloads.uniqueIds(),
  guarantees: [noLogLine(/DATA RACE/)],
  faults: [],
  recoveryMillis: 0,
  live: { timeLimitMillis: 3_000 },
  client: () => ({ generate: () => http.post<string>('http://api:8000/hits') }),
});
export default buggy;

export const fixed = defineTest({
  ...buggy.definition,
  nodes: { api: command(['./hits', '-fixed'], { requires }) },
});
