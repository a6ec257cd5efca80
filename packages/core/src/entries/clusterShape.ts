/** Validates the shape and limits of the entries about members, authorities, pools and disputes. */
import { isCanonicalAddress, isCanonicalPrefix } from '../pool/table.ts';
import { poolDefinitionProblem, propertiesProblem } from './propertiesShape.ts';
import {
  hasExactKeys,
  idShape,
  isCount,
  isListOf,
  isNonArrayObject,
  isStringMatching,
  memberShape,
  networkShape,
  type Problem,
} from './shapeFields.ts';

/** Maximum number of authorities, in the genesis and in later votes. */
export const maxAuthorities: number = 16;
/** The most records that one dispute resolution upholds. They fit into one entry together with the yielding members. */
export const maxUpheldRecords = 256;
export const maxYieldingMembers = 128;
/** Maximum number of host addresses in an admission. */
const maxNodeAddresses = 16;
const saltShape = /^[0-9a-f]{32}$/;
const roles: readonly unknown[] = ['member', 'sponsor', 'operator'];

const keysByType: Readonly<Record<string, readonly string[]>> = {
  admission: ['network', 'member', 'sequence', 'role', 'salt'],
  revocation: ['network', 'member', 'sequence'],
  authorities: ['network', 'sequence', 'authorities'],
  properties: ['network', 'sequence', 'pool', 'properties'],
  addition: ['network', 'sequence', 'pool'],
  ruling: ['network', 'sequence', 'stands', 'yields'],
};

/** Validates the body of an entry about members, authorities, pools or disputes. Returns the problem, if any. */
export function membershipProblem(type: unknown, body: unknown): Problem {
  const keys =
    typeof type === 'string' && Object.hasOwn(keysByType, type) ? keysByType[type] : undefined;
  if (keys === undefined) return 'the entry is of no known type';
  const hasAddresses = type === 'admission' && isNonArrayObject(body) && 'nodeAddresses' in body;
  const isGrowth = type === 'addition' && isNonArrayObject(body) && 'grows' in body;
  const hasMark = type === 'admission' && isNonArrayObject(body) && 'ephemeral' in body;
  const optionalCount = [hasAddresses, isGrowth, hasMark].filter(Boolean).length;
  if (!isNonArrayObject(body) || !hasExactKeys(body, keys, optionalCount)) {
    return `the body of an entry of type ${type} has missing or unknown fields`;
  }
  if (!isStringMatching(body.network, networkShape)) return 'the network is not a network id';
  if (!isCount(body.sequence)) return 'the sequence is not a whole number from 1 to 2^48';
  if (type === 'authorities') return authoritiesProblem(body.authorities);
  if (isGrowth && !isCanonicalPrefix(body.grows)) return 'the former prefix is not canonical';
  if (type === 'addition') return poolDefinitionProblem(body.pool);
  if (type === 'properties') return propertiesProblem(body.pool, body.properties);
  if (type === 'ruling') return resolutionProblem(body.stands, body.yields);
  if (!isStringMatching(body.member, memberShape)) return 'the member is not a member id';
  if (type === 'revocation') return undefined;
  if (!roles.includes(body.role)) return 'the role is none of member, sponsor and operator';
  if (!isStringMatching(body.salt, saltShape)) return 'the salt does not have 32 hex digits';
  if (hasMark && body.ephemeral !== true) return 'the mark of an ephemeral member is not true';
  if (hasAddresses && !isListOf(body.nodeAddresses, maxNodeAddresses, isCanonicalAddress)) {
    return `the node addresses are not a list of at most ${maxNodeAddresses} canonical addresses`;
  }
  return undefined;
}

function authoritiesProblem(authorities: unknown): Problem {
  if (!isListOf(authorities, maxAuthorities, (text) => memberShape.test(text))) {
    return `the authorities are not a list of at most ${maxAuthorities} keys`;
  }
  if (authorities.length === 0) return 'a cluster must keep at least one authority';
  return isSorted(authorities) ? undefined : 'the authorities are not sorted or repeat';
}

function resolutionProblem(upheld: unknown, yieldingMembers: unknown): Problem {
  const hasValidRecords =
    isListOf(upheld, maxUpheldRecords, (id) => idShape.test(id)) && upheld.length > 0;
  if (!hasValidRecords)
    return `a dispute resolution must uphold 1 to ${maxUpheldRecords} valid records`;
  if (!isListOf(yieldingMembers, maxYieldingMembers, (member) => memberShape.test(member))) {
    return `the yielding members are not a list of at most ${maxYieldingMembers} members`;
  }
  return isSorted(upheld) && isSorted(yieldingMembers)
    ? undefined
    : 'a dispute resolution is not sorted or has duplicates';
}

function isSorted(list: readonly string[]): boolean {
  return list.every((each, at) => at === 0 || (list[at - 1] ?? '') < each);
}
