import { type Fields, found, shown } from './values.ts';

/** An operation of a streaming service as a predicate, to follow the client's name; undefined for any other operation. */
export function viewingSentence(
  f: string,
  { profile, title, titles, user, version, view, views }: Fields,
  isKnown: boolean,
): string | undefined {
  if (f === 'set-user') return `sets the record of ${shown(user)} to version ${shown(version)}`;
  if (f === 'get-user')
    return `reads the record of ${shown(user)}${isKnown ? ` and finds version ${shown(version)}` : ''}`;
  if (profile === undefined) return undefined;
  if (f === 'play') return `plays ${shown(title)} for ${shown(profile)} (${shown(view)})`;
  if (f === 'browse')
    return `opens the home page of ${shown(profile)}${isKnown ? ` and is shown ${found(titles)}` : ''}`;
  if (f !== 'activity') return undefined;
  return `looks up what ${shown(profile)} has watched${isKnown ? ` and finds ${found(views)}` : ''}`;
}

/** The same operation as a noun. */
export function viewingNoun(f: string, { profile, title, user, version, view }: Fields): string | undefined {
  if (f === 'set-user') return `change of ${shown(user)} to version ${shown(version)}`;
  if (f === 'get-user') return `read of the record of ${shown(user)}`;
  if (profile === undefined) return undefined;
  if (f === 'play') return `view ${shown(view)} of ${shown(title)} for ${shown(profile)}`;
  if (f === 'browse') return `home page of ${shown(profile)}`;
  return f === 'activity' ? `look at what ${shown(profile)} has watched` : undefined;
}

/** Predicates for a gateway's observations of the services that it calls. */
export const CALL_STATEMENTS: Readonly<Record<string, (value: Fields) => string | undefined>> = {
  'dependency-call': ({ dependency, call, what, attempts }) => {
    const which = `call ${shown(call)} to ${shown(dependency)}`;
    if (what === 'refused') return `does not make ${which}: its breaker is open`;
    if (what === 'admitted') return `makes ${which}`;
    return `sees that ${which} has ${shown(what)}${Number(attempts) > 1 ? ` after ${shown(attempts)} attempts` : ''}`;
  },
};
