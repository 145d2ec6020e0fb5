/**
 * A list that mostly has one member, such as the attempts with one idempotency key. That member stands for itself, since
 * an array would be two more objects for the garbage collector. Members must not be arrays.
 */
export type Few<Member extends object> = Member | Member[];

/** Returns the list with a further member. May change the given list. */
export function withMember<Member extends object>(few: Few<Member> | undefined, member: Member): Few<Member> {
  if (few === undefined) return member;
  if (!Array.isArray(few)) return [few, member];
  few.push(member);
  return few;
}

export function membersIn<Member extends object>(few: Few<Member> | undefined): readonly Member[] {
  if (few === undefined) return [];
  return Array.isArray(few) ? few : [few];
}
