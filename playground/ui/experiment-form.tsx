import type { VNode } from 'preact';
import type { ExperimentRequest } from '../link.ts';
import type { SystemChoice } from '../messages.ts';
import { namesOf, Select, sentence } from './fields.tsx';
import { revealResult } from './result.tsx';

interface Props {
  readonly systems: readonly SystemChoice[];
  readonly request: ExperimentRequest;
  readonly onChange: (request: ExperimentRequest) => void;
}

/** Selects an experiment. Each change starts it. */
export function ExperimentForm({ systems, request, onChange }: Props): VNode {
  const offered = systems.filter(({ experiments }) => experiments.length > 0);
  const system = offered.find(({ name }) => name === request.system);
  const { experiments = [] } = system ?? {};
  const selectSystem = (name: string): void =>
    onChange({ system: name, experiment: offered.find((one) => one.name === name)!.experiments[0]!.name });
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        revealResult();
        onChange(request);
      }}
    >
      <Select label="System" value={request.system} help={system && sentence(system.title)} onChange={selectSystem}>
        {namesOf(offered).map((name) => (
          <option key={name}>{name}</option>
        ))}
      </Select>
      <Select
        label="Experiment"
        value={request.experiment}
        help={experiments.find(({ name }) => name === request.experiment)?.description}
        onChange={(experiment) => onChange({ ...request, experiment })}
      >
        {namesOf(experiments).map((name) => (
          <option key={name}>{name}</option>
        ))}
      </Select>
      <div class="row">
        <button class="primary">Run</button>
      </div>
    </form>
  );
}
