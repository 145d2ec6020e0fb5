// Spring PetClinic REST 698bd832 (Java). APP is its source folder, with the jar built. The flags make the JVM boot faster.
import { command, defineTest, defineWorkload, invariant, postgres } from 'capcheck';
import { request } from './request.ts';

type Visit = { readonly description: string };

const jar = `${process.env['APP']}/target/spring-petclinic-rest-4.0.2.jar`;
const env = { SPRING_PROFILES_ACTIVE: 'postgres,spring-data-jpa', POSTGRES_URL: 'jdbc:postgresql://db/petclinic' };
const api = 'http://api:9966/petclinic/api';

export default defineTest({
  nodes: {
    db: postgres(),
    api: command(['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-jar', jar], { env }),
  },
  workload: defineWorkload({
    book: ({ id }) => ({ date: '2030-02-01', description: `visit ${id}` }),
    list: { access: 'read', final: true },
  }),
  client: () => ({
    book: (visit) => request('POST', `${api}/owners/1/pets/1/visits`, visit),
    list: () => request<Visit[]>('GET', `${api}/visits`),
  }),
  guarantees: [
    invariant('each booked visit is listed once', ({ ok, final }) =>
      ok('book').every(
        ({ input }) =>
          (final('list') as unknown as Visit[]).filter(({ description }) => description === input.description)
            .length === 1,
      ),
    ),
  ],
});
