// Writes two cases of each incident, of the same plan: histories/incidents/NAME.case.json, in which a variant breaks what its guarantee promises,
// and NAME-with-REMEDY.case.json, in which nothing is broken. Run after a change of a system that is named here:
//   npx tsx scripts/incident-cases.ts [SYSTEM …]
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PresetName } from '../src/claims/vocabulary.ts';
import { variantNamed, systemNamed } from '../src/models/registry.ts';
import { caseOf, writeCase } from '../src/search/case-file.ts';
import { drawPlan } from '../src/search/draw-plan.ts';
import { type JudgedRun, runPlan } from '../src/search/run-plan.ts';

interface Incident {
  readonly preset: PresetName;
  readonly system: string;
  readonly variant: string;
  readonly remedy: string;
  /** Where fewer operations than usual tell the story. A plot of goodput needs them all. */
  readonly operations?: number;
  readonly firstSeed?: number;
}

const INCIDENTS: readonly Incident[] = [
  {
    preset: 'split-brain-2013',
    system: 'kafka',
    variant: 'controller-without-epoch',
    remedy: 'epochs',
    operations: 60,
  },
  {
    preset: 'double-dispatch-2010',
    system: 'ringpop',
    variant: 'ring-decides',
    remedy: 'conditional-writes',
    operations: 60,
  },
  { preset: 'christmas-eve-2012', system: 'netflix', variant: 'no-way-out', remedy: 'evacuation' },
  { preset: 'new-years-eve-2016', system: 'geo', variant: 'no-load-shedding', remedy: 'load-shedding' },
  // With earlier seeds, no good map follows the malformed one, so the trigger never ends.
  {
    preset: 'malformed-map-2019',
    system: 'geo',
    variant: 'unvalidated-map-data',
    remedy: 'checked-maps',
    firstSeed: 5,
  },
  {
    preset: 'free-meals-2019',
    system: 'cadence',
    variant: 'unknown-answer-is-success',
    remedy: 'look-ups',
    operations: 60,
  },
  {
    preset: 'world-cup-2014',
    system: 'twitter',
    variant: 'unbounded-fan-out',
    remedy: 'adaptive-fan-out',
  },
  {
    preset: 'metadata-overload-2015',
    system: 'dynamodb',
    variant: 'leaves-without-metadata',
    remedy: 'cached-maps',
  },
  { preset: 'dns-race-2025', system: 'dynamodb', variant: 'outdated-work', remedy: 'checks-at-the-write' },
];
const FOLDER = fileURLToPath(new URL('../histories/incidents/', import.meta.url));
const SEEDS = 40;
const OPERATIONS = 200;

/** The first run of the incident that breaks the variant's guarantee, and the run of the same plan by the correct system. */
function findIncident({
  preset,
  system,
  variant,
  operations = OPERATIONS,
  firstSeed = 1,
}: Incident): readonly [wrong: JudgedRun, right: JudgedRun] | undefined {
  const { guarantee } = variantNamed(systemNamed(system), variant);
  for (let seed = firstSeed; seed <= SEEDS; seed++) {
    const plan = drawPlan({ system, variant, seed, preset, pastContract: null, operations });
    const wrong = runPlan(plan);
    const verdict = wrong.result.judgement.guarantees.find(({ name }) => name === guarantee)?.verdict.verdict;
    if (verdict === 'violated') return [wrong, runPlan({ ...plan, variant: null })];
  }
  return undefined;
}

mkdirSync(FOLDER, { recursive: true });
const asked = process.argv.slice(2);
for (const incident of INCIDENTS.filter(({ system }) => asked.length === 0 || asked.includes(system))) {
  const found = findIncident(incident);
  if (found === undefined) throw new Error(`no seed up to ${SEEDS} shows ${incident.preset}`);
  const [wrong, right] = found;
  writeCase(`${FOLDER}${incident.preset}.case.json`, caseOf(wrong));
  writeCase(`${FOLDER}${incident.preset}-with-${incident.remedy}.case.json`, caseOf(right));
  console.log(
    `${incident.preset}, seed ${wrong.run.plan.seed}: ${wrong.result.judgement.verdict}, with ${incident.remedy} ${right.result.judgement.verdict}`,
  );
}
