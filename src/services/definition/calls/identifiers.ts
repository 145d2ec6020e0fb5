const MAX_WORD_LENGTH = 19;
/** Matches lower case, upper case, or camel case with syllables. Random tokens rarely match. */
const WORD = /^(?:[a-z]*|[A-Z]+|(?:[a-z]{2,})?(?:[A-Z](?=[a-z]*[aeiouy]|(?<=[AEIOU]))[a-z]+)+)$/;

/** Whether a path or key segment looks like data, such as a number or random token, rather than a fixed name. */
export function isIdentifier(part: string): boolean {
  if (/^v\d$/.test(part)) return false;
  return part.split(/[-_. ]/).some((word) => word.length > MAX_WORD_LENGTH || !WORD.test(word));
}
