/**
 * Decides which member a name means in a removal. Hosts choose their own names, and a replacement often takes the name
 * of the host that it replaces.
 *
 * Guarantee: a name that a departed member had never means a current one, so a repeated removal spares the replacement.
 */
import type { MemberId } from '../crypto/types.ts';

/** A current or departed member, as one node knows it. */
export interface NameHolder {
  readonly member: MemberId;
  readonly name: string;
  readonly isGone: boolean;
}

/** What a name means. Only `unique` selects a member. */
export type NameMeaning =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'unique'; readonly member: MemberId }
  /** Several current members have the name, or only departed ones had it. */
  | { readonly kind: 'shared'; readonly members: readonly MemberId[] }
  | {
      readonly kind: 'reused';
      readonly departed: readonly MemberId[];
      readonly current: readonly MemberId[];
    };

/** Resolves a name among all known members. The empty name, that of a member that has not started, means none. */
export function resolveMemberName(name: string, known: readonly NameHolder[]): NameMeaning {
  const holders = known.filter((each) => each.name === name && name !== '');
  const departed = holders.filter(({ isGone }) => isGone).map(({ member }) => member);
  const current = holders.filter(({ isGone }) => !isGone).map(({ member }) => member);
  if (departed.length > 0 && current.length > 0) return { kind: 'reused', departed, current };
  const [first, ...others] = [...departed, ...current];
  if (first === undefined) return { kind: 'unknown' };
  return others.length === 0
    ? { kind: 'unique', member: first }
    : { kind: 'shared', members: [first, ...others] };
}

/**
 * The lost member among several current ones with this name, as when its replacement has joined first. Undefined unless
 * exactly one of them is unreachable, and no departed member had the name.
 */
export function lostMemberNamed(
  name: string,
  known: readonly NameHolder[],
  isUnreachable: (member: MemberId) => boolean,
): MemberId | undefined {
  const meaning = resolveMemberName(name, known);
  if (meaning.kind !== 'shared') return undefined;
  const [lost, ...others] = known.filter(
    ({ member, isGone }) => meaning.members.includes(member) && !isGone && isUnreachable(member),
  );
  return others.length === 0 ? lost?.member : undefined;
}
