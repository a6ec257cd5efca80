/** Warns while the loss of one node or one key would leave the cluster unable to admit or forget members. */
import type { MemberId } from '@hedgerow/core/crypto';
import { promotionCommand, twoKeysWarning } from '../../contract/advice.ts';
import { shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';

const oneKey =
  'the cluster has only one authority key. If it is lost, pools cannot be changed and members cannot be revoked or promoted. Create two ' +
  'more with "hedgerow authority create FILE", add them with "hedgerow authority set KEY KEY KEY", and keep the three in different places';

/** A cluster of one operator gets none: it ends with that member anyway. */
export function membershipWarnings({ env }: Pick<Parts, 'env'>): readonly string[] {
  const { admissions, present } = env.replica;
  const members = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  const nameOf = (member: MemberId): string => present.get(member)?.name || shortId(member);
  const sponsors = members.filter((member) => admissions.mayAdmit(member));
  const operators = sponsors.filter((member) => admissions.mayOrder(member));
  if (members.length < 2 && operators.length === members.length) return [];
  const few = [oneKey, twoKeysWarning][admissions.authorities.current.length - 1];
  const keys = few === undefined ? [] : [few];
  const candidate = members.find((member) => !operators.includes(member));
  if (operators.length > 1 || candidate === undefined) return keys;
  const risk = riskOf(operators.map(nameOf), sponsors.map(nameOf));
  return [
    `${risk}. To make ${nameOf(candidate)} an operator, run "${promotionCommand(candidate)}"`,
    ...keys,
  ];
}

/** Every operator is also a sponsor. */
function riskOf([operator]: readonly string[], sponsors: readonly string[]): string {
  if (operator !== undefined) {
    return sponsors.length === 1
      ? `${operator} is the only operator: if it is lost, no member may admit nodes or forget members, and no token works`
      : `${operator} is the only operator: if it is lost, no member may forget members`;
  }
  if (sponsors.length === 0)
    return 'no operator is left: no member may admit nodes or forget members, and no token works';
  const admits = sponsors.length === 1 ? `, and only ${sponsors[0]} may admit nodes` : '';
  return `no operator is left: no member may forget members${admits}`;
}
