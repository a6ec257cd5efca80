/** The first step of `up`: create a cluster, join one, or remain a member. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { checkEphemeralOption, refuseEphemeralFounder } from '../../../member/wording/ephemeral.ts';
import { initOptions } from '../../config/index.ts';
import { defaultStateDir } from '../../config/paths.ts';
import { type Host, systemctl } from '../../system/host.ts';
import { hasLostState, lostStateText } from '../../system/lostState.ts';
import { ownPaths } from '../../system/ownFiles.ts';
import { checkNoOverlap, chooseFreePool, type UsedRange } from '../../system/ranges.ts';
import { parsePools } from '../init.ts';
import { abandonedRanges } from './abandon.ts';
import type { UpRequest } from './request.ts';
import type { Plan, Step } from './runner.ts';

/** The end of the message with which `up` refuses a pool on a host that is already a member. */
export const stillMemberText =
  'This host is a member, and no network was created. Repeat "hedgerow up" afterwards, or leave with "hedgerow down".';

/** The refusal on a host that was forgotten or revoked. */
export const removedRefusal: Result<never> = refuse(
  'forgotten',
  'This host has left its cluster or was forgotten. Remove its containers, run "hedgerow down", and then the line that "hedgerow up" prints on an operator.',
);

/** Returns enough of a cluster id for people to compare. */
export function shortClusterId(id: string): string {
  return id.slice(0, 19);
}

/** The relation of this host to a cluster. */
export interface MembershipFacts {
  readonly state: 'new' | 'member' | 'left' | 'removed';
  /** The id of the member's cluster. */
  readonly cluster?: string;
  /** Present for an ephemeral member. */
  readonly ephemeral?: true;
  /** True if the member's agent may have run. */
  readonly hasAgentRun: boolean;
  /** Other hosts may still allocate from these pools, whose cluster this host abandoned with `down --force`. */
  readonly abandoned?: readonly UsedRange[];
  /** True if this host had a member, and has not run `down` since. */
  readonly wasMember?: boolean;
  /** The cluster of a former member whose agent ran since the boot. Its routes and containers may remain. */
  readonly formerCluster?: string | undefined;
}

/** Finds out whether this host is a member, and of which cluster. It needs no running agent. Code: `revoked`. */
export async function gatherMembership(
  host: Host,
  hasDriverNetwork: boolean,
): Promise<Result<MembershipFacts>> {
  const { node } = host;
  const member = await node.currentMember();
  if (!member.ok) return member;
  if (member.value === undefined)
    return ok({
      state: node.hasState() ? 'left' : 'new',
      hasAgentRun: false,
      abandoned: abandonedRanges(host),
      formerCluster: node.lastCluster(),
      wasMember: hadMemberWithoutDown(host, hasDriverNetwork),
    });
  const last = await node.lastMember();
  return ok({
    state: last.ok && last.value?.end ? 'removed' : 'member',
    cluster: member.value.network,
    ...(member.value.ephemeral && { ephemeral: true }),
    hasAgentRun: ownPaths(host).length > 0 || node.hasRunSinceBoot(),
  });
}

/** True if a host without a member had one and has not run `down`, also if it was set up without `up`. */
function hadMemberWithoutDown(host: Host, hasDriverNetwork: boolean): boolean {
  if (hasLostState(host) || host.node.lastCluster() !== undefined) return true;
  // Only a member can create a Docker network with the driver. But one can outlast `down`, which leaves its archive.
  if (host.list(defaultStateDir).some((name) => name.startsWith('down-'))) return false;
  return hasDriverNetwork;
}

/**
 * Plans whether `up` creates a cluster, joins one or stays a member. The pools must not overlap the ranges in `used`.
 */
export function planMembership(
  request: UpRequest,
  facts: MembershipFacts,
  used: readonly UsedRange[],
): Result<Plan> {
  const { token, pools, flags, missedToken, ephemeral } = request;
  if (facts.state === 'removed') return removedRefusal;
  const cluster = facts.cluster ?? token?.cluster;
  if (cluster === undefined && missedToken !== undefined)
    return refuse(
      'usage',
      `${missedToken}. To join a cluster, correct this or use --token-file. To found a new one, unset the variable. Nothing was changed.`,
    );
  if (cluster === undefined && ephemeral) return refuseEphemeralFounder('pass a token');
  if (cluster === undefined) return planFounding(pools, facts, used);
  if (token && token.cluster !== cluster)
    return refuse(
      'other-network',
      `This host is a member of another cluster (${shortClusterId(cluster)}) than the token's (${shortClusterId(token.cluster)}). To move it, run "hedgerow down" first. To stay, pass no token and unset HEDGEROW_TOKEN. Nothing was changed.`,
    );
  if (facts.state === 'member') {
    const markCheck = checkEphemeralOption(ephemeral, facts.ephemeral ?? false);
    if (!markCheck.ok) return markCheck;
  }
  const notices = initOptions
    .filter(({ key }) => key !== 'pool' && flags[key] !== undefined)
    .map(({ key }) => `warning: --${key} applies only to a new cluster, so it has no effect now`);
  const mustJoin = token !== undefined && facts.state !== 'member';
  const step: Step = {
    title: `${mustJoin ? 'Join' : 'Remain a member of'} the cluster ${shortClusterId(cluster)}`,
    async run(host) {
      if (mustJoin) {
        const joined = await joinWithToken(host, token.text, request);
        if (!joined.ok) return joined;
        // The sandbox of a running driver still has the former state directory. If this fails, `doctor` reports it.
        if (facts.formerCluster) await systemctl(host, 'try-restart', 'hedgerow-docker.service');
      } else if (token !== undefined) await host.node.reconnect(token.text);
      const isKnownCluster = facts.hasAgentRun || facts.formerCluster === cluster;
      return isKnownCluster ? ok(undefined) : checkStoredPools(host, used);
    },
  };
  return ok({ notices, steps: [step] });
}

/** A join fails with these codes if the token is spent, or if the host that created it is gone. */
const staleTokenCodes = [
  'token-used',
  'token-expired',
  'no-answer',
  'no-sponsor',
  'refused',
  'unreachable',
  'wrong-identity',
  'failed',
];

async function joinWithToken(
  host: Host,
  token: string,
  { waitMs, needsEncryption, publicAddress }: UpRequest,
): Promise<Result<unknown>> {
  const joined = await host.node.join(token, { waitMs, needsEncryption });
  if (joined.ok) return joined;
  if (joined.error.code === 'clear-text')
    return refuse(
      'clear-text',
      `${joined.error.message} This host has the public address ${publicAddress}, so it did not join. Run "hedgerow up --routes wireguard" on each host of the cluster, then repeat this command.\nIf the hosts share a private network, pass this host's address in it with --advertise instead. To accept clear text, name the cluster's mode, as in --routes vxlan.`,
    );
  if (!staleTokenCodes.includes(joined.error.code)) return joined;
  return refuse(
    joined.error.code,
    `${joined.error.message}\nRun "hedgerow up" on a running host of the cluster. It prints a new line for this host, and the command that forgets a dead one.`,
  );
}

/**
 * Checks that the cluster's pools do not overlap the address ranges in `used`. This is possible only after the join,
 * because a token does not list the pools.
 */
function checkStoredPools(host: Host, used: readonly UsedRange[]): Result<unknown> {
  const pools = host.node.genesisPools();
  if (!pools.ok) return pools;
  return checkNoOverlap(pools.value, used, stillMemberText);
}

function planFounding(
  requested: readonly string[],
  { state, abandoned = [], wasMember }: MembershipFacts,
  used: readonly UsedRange[],
): Result<Plan> {
  if (state === 'left')
    return refuse(
      'left',
      'This host has left its cluster. Run "hedgerow up TOKEN" to join one, or "hedgerow down" before you create one.',
    );
  if (wasMember) return refuse('state-lost', `${lostStateText} Nothing was changed.`);
  let pools = requested;
  if (pools.length === 0) {
    const freePrefix = chooseFreePool([...used, ...abandoned]);
    if (!freePrefix.ok) return freePrefix;
    pools = [`default=${freePrefix.value}`];
  }
  const parsed = parsePools(pools);
  if (!parsed.ok) return parsed;
  const free = checkNoOverlap(parsed.value, used, 'Nothing was changed.');
  if (!free.ok) return free;
  const notices = used
    .filter(({ importer }) => importer && importer !== 'docker')
    .map(
      ({ user, importer }) =>
        `note: ${user} keeps its own allocator. To replace it instead, see "hedgerow import ${importer}"`,
    );
  const title = `Create a new cluster with the pool ${pools.join(' and ')}`;
  return ok({ notices, steps: [{ title, run: (host) => host.node.foundCluster(pools) }] });
}
