const MAX_WORD_LENGTH = 19;
/** Lower case, upper case, or camel case with syllables, which random letters rarely have. */
const WORD = /^(?:[a-z]*|[A-Z]+|(?:[a-z]{2,})?(?:[A-Z](?=[a-z]*[aeiouy]|(?<=[AEIOU]))[a-z]+)+)$/;

/** Whether a part of a path or of a key looks like data, such as a number or a random token, rather than a fixed name. */
export function isIdentifier(part: string): boolean {
  if (/^v\d$/.test(part)) return false;
  return part.split(/[-_. ]/).some((word) => word.length > MAX_WORD_LENGTH || !WORD.test(word));
}
