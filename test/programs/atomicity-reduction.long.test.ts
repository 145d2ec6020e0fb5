import fc from 'fast-check';
import { expect, test } from 'vitest';
import { generatedService } from '../helpers/generated-services.ts';
import { runVariant, serverOf } from '../helpers/run-variant.ts';

test.for(fc.sample(generatedService, { seed: 1, numRuns: 20, unbiased: true }))(
  'on PostgreSQL, the reduction finds the same racy pairs as --exhaustive (%#)',
  async (service, context) => {
    const verdictWith = async (...flags: string[]): Promise<ReadonlySet<string>> => {
      const output = await runVariant(context, 'test/fixtures/services/generated/test.ts', 'generated', {
        needs: [serverOf('postgres')],
        env: { SERVICE: JSON.stringify(service) },
        flags: ['--faults', 'none', ...flags],
      });
      expect(output).toMatch(/exit [01]$/);
      const findings = output.split('\n').filter((line) => !line.includes('note: '));
      return new Set(findings.join().match(/(first|second) \+ (first|second)|exit \d$/g));
    };
    expect(await verdictWith(), JSON.stringify(service)).toEqual(await verdictWith('--exhaustive'));
  },
);
