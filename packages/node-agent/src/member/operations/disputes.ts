/** The operations that list and resolve disputes. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Contender, Dispute } from '@hedgerow/core/internal/ownership';
import { settlementOf } from '@hedgerow/core/internal/replica';
import type {
  DisputeMethods,
  DisputeReport,
  DisputesReport,
  RulingPlan,
} from '../../contract/disputes.ts';
import type { NamedMember } from '../../contract/members.ts';
import { required } from '../../support/options.ts';
import type { Parts } from '../runtime/parts.ts';
import { namedMember } from '../status/peers.ts';
import { findMember } from './findMember.ts';
import type { MethodContext } from './guard.ts';
import { checkAuthority } from './members.ts';

/** Creates the agent's methods for disputes. */
export function disputeMethods({ parts, guard }: MethodContext): DisputeMethods {
  return {
    disputes: () => listDisputes(parts),
    planRuling: guard(planResolution, { against: required.strings, writer: required.string }),
  };
}

/** Limits the report, because a Byzantine member can create any number of disputes. */
const maxReportedDisputes = 1000;

/** See `Agent.disputes`. */
function listDisputes(parts: Parts): DisputesReport {
  const { view, rulings } = parts.env.replica;
  const disputes = view.disputes();
  const awaitedMembers = rulings.waiting.flatMap(({ missing }) => missing);
  const report = { total: disputes.length, waitsFor: namesOf(parts, awaitedMembers) };
  if (disputes.length === 0) return { ...report, disputes: [] };
  const contenders = view.contenders(new Set());
  const acceptedRecords = parts.env.replica.taken();
  const reported = disputes.slice(0, maxReportedDisputes);
  return {
    ...report,
    disputes: reported.map((dispute) => disputeReport(parts, dispute, contenders, acceptedRecords)),
  };
}

function disputeReport(
  parts: Parts,
  { pool, prefix, signer, records }: Dispute,
  contenders: readonly Contender[],
  acceptedRecords: ReadonlySet<string>,
): DisputeReport {
  const disputedPrefix = prefixOf(prefix);
  const overlappingRecords = contenders.filter((each) => {
    return each.pool === pool && overlaps(prefixOf(each.prefix), disputedPrefix);
  });
  const holders = overlappingRecords
    .filter(({ record }) => acceptedRecords.has(record))
    .map(({ owner }) => owner);
  const otherRecipients = overlappingRecords
    .map(({ owner }) => owner)
    .filter((owner) => !holders.includes(owner));
  const alarm = parts.journal
    .entriesAfter(0)
    .find((entry) => entry.records?.join() === records.join() && entry.isOver !== true);
  return {
    pool,
    prefix,
    signer: namedMember(parts.env, signer),
    taken: namesOf(parts, holders),
    alsoGiven: namesOf(parts, otherRecipients),
    ...(alarm === undefined ? {} : { since: alarm.time }),
  };
}

function namesOf(parts: Parts, members: readonly MemberId[]): readonly NamedMember[] {
  return [...new Set(members)].map((member) => namedMember(parts.env, member));
}

/** See `Agent.planRuling`. */
function planResolution(
  parts: Parts,
  yielding: readonly string[],
  writer: MemberId,
): Result<RulingPlan> {
  const { env, shell, state } = parts;
  const authorityCheck = checkAuthority(env, writer);
  if (!authorityCheck.ok) return authorityCheck;
  const losers = new Set<MemberId>();
  for (const text of yielding) {
    const found = findMember(parts, text);
    if (!found.ok && found.error.code !== 'self') return found;
    losers.add(found.ok ? found.value : state.key.member);
  }
  const disputes = env.replica.view.disputes().length;
  if (disputes === 0) {
    return refuse('no-dispute', 'This host knows of no disputed addresses. Nothing was changed.');
  }
  const { network } = state.store.identity;
  const { rulings, undecided } = settlementOf(env.replica, {
    network,
    against: losers,
    isInReach: (member) =>
      member === state.key.member || shell.state.peers.get(member)?.connected === true,
  });
  const [first] = undecided;
  if (first !== undefined) return refuseUndecided(parts, first);
  if (rulings.length === 0) {
    return refuse(
      'nobody-has',
      'Only the host that granted the disputed addresses still holds them. Forget that host first, so that another host owns them. Nothing was changed.',
    );
  }
  const awaitedMembers = namesOf(
    parts,
    rulings.flatMap(({ yields }) => yields),
  );
  return ok({ rulings, disputes, waitsFor: awaitedMembers });
}

function refuseUndecided(
  parts: Parts,
  [loser, winner]: readonly [Contender, Contender],
): Result<never> {
  const [one, other] = [loser.owner, winner.owner].map((member) => {
    return namedMember(parts.env, member).name || member;
  });
  return refuse(
    'undecided',
    `Both ${one} and ${other} own ${loser.prefix} of pool ${loser.pool}. If one is compromised, revoke it. Otherwise specify the one ` +
      'that must yield with `against`: its containers keep their addresses, which are not allocated ' +
      'again until they stop. Nothing was changed.',
  );
}
