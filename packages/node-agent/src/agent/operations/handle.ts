/** The agent's public face, over its parts. */
import { checkOptions, type OptionKinds } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { takeAddNotes } from '../../rundir/index.ts';
import { placeOf } from '../runtime/assemble.ts';
import type { Outlet } from '../runtime/outlet.ts';
import type { Parts } from '../runtime/parts.ts';
import { askAlarms } from '../status/alarms.ts';
import { checkpointOf } from '../status/checkpoint.ts';
import { mapReport } from '../status/mapReport.ts';
import { migrationsOf } from '../status/migrations.ts';
import { askNode, nodesOf } from '../status/nodes.ts';
import { recoveryOf } from '../status/recovery.ts';
import { countsOf, readinessOf, statusOf } from '../status/reports.ts';
import { planAddition } from './addition.ts';
import { releaseAddress, showAddress } from './addressDetail.ts';
import { allocate, release } from './allocate.ts';
import { listAuthorities, planAuthorities } from './authorities.ts';
import { showBlock } from './blockDetail.ts';
import { aboutForget, forget, leave, leaveReport } from './departures.ts';
import { type CurrentCalls, withDeprecatedCalls } from './deprecated.ts';
import { listDisputes, planRuling } from './disputes.ts';
import { dropName } from './dropName.ts';
import { planGrowth } from './growth.ts';
import { changeKey } from './keyChange.ts';
import { listMembers, planRevocation, publishMembership } from './members.ts';
import { migrate } from './migrations.ts';
import { orderLeave } from './orderLeave.ts';
import { listPools, planPool } from './pools.ts';
import { takeCheckpoint } from './takeCheckpoint.ts';
import { createToken, listTokens, revokeToken } from './tokens.ts';
import { stopped, untilReady } from './untilReady.ts';

/** What `createAgent` returns. */
export function agentHandle(parts: Parts, outlet: Outlet, stop: () => Promise<void>): Agent {
  const { state, transport, runDirectory } = parts;
  const ending = new AbortController();
  let stopping: Promise<void> | undefined;
  const status: Agent['status'] = () => {
    const now = statusOf(parts);
    if (ending.signal.aborted) return { ...now, state: 'stopped' };
    // Who reads here that this node is ready may start a container at once: plugins know it by then.
    runDirectory.setReadiness(readinessOf(parts, now));
    return { ...now, ...recoveryOf(parts), checkpoint: checkpointOf(parts) };
  };
  const end = (): Promise<void> => {
    ending.abort();
    stopping ??= stop();
    return stopping;
  };
  const { on, off } = outlet;
  return {
    member: state.key.member,
    network: state.store.identity.network,
    listening: transport.addresses(),
    status,
    ...reportsOf(parts),
    ...withDeprecatedCalls(guarded(ending.signal, verbsOf(parts))),
    acceptLoss: async (ignoreBlind) =>
      ending.signal.aborted ? stopped() : runDirectory.loss.accept(ignoreBlind),
    migrate: async (step) => {
      const given = checkOptions({ step }, { step: 'an object' });
      if (!given.ok) return given;
      const taken = ending.signal.aborted ? stopped() : await migrate(parts, step, ending.signal);
      return ending.signal.aborted && !taken.ok ? stopped() : taken;
    },
    takeCheckpoint: (id) => takeCheckpoint(parts, id, ending.signal),
    untilReady: async (options = {}) => {
      const given = checkOptions(options, { signal: 'an AbortSignal?' });
      return given.ok ? untilReady({ status, on, off }, ending.signal, given.value.signal) : given;
    },
    allocate: async (wish) => {
      if (ending.signal.aborted) return stopped();
      const given = await allocate(parts, wish, ending.signal);
      return ending.signal.aborted && !given.ok ? stopped() : given;
    },
    // Works without an agent, so also when this one was stopped.
    release: (held) => release(parts, held),
    on,
    off,
    stop: end,
    [Symbol.asyncDispose]: end,
  };
}

type Reports =
  | 'nodes'
  | 'askNode'
  | 'askAlarms'
  | 'map'
  | 'journal'
  | 'counts'
  | 'takeAdds'
  | 'podUse'
  | 'addresses'
  | 'listAddresses'
  | 'collectGarbage'
  | 'aboutLoss'
  | 'members'
  | 'authorities'
  | 'disputes'
  | 'migrations'
  | 'leaving';

/** What is answered from memory, and so by an agent that was stopped as well. */
function reportsOf(parts: Parts): Pick<Agent, Reports> {
  const { state, env, journal, runDirectory } = parts;
  const { network } = state.store.identity;
  const { member } = state.key;
  return {
    nodes: () => nodesOf(parts),
    askNode: (member) => askNode(parts, member),
    askAlarms: (member) => askAlarms(parts, member),
    map: (pool) => {
      const { view, members } = env.replica;
      return mapReport({ network, member, pools: parts.pools, members, view }, pool);
    },
    journal: (after = 0) => journal.after(after),
    counts: () => countsOf(parts),
    takeAdds: () => takeAddNotes(placeOf(parts)),
    addresses: () => runDirectory.addresses(),
    listAddresses: () => runDirectory.listAddresses(),
    podUse: () => runDirectory.podUse(),
    collectGarbage: (dryRun = false) => runDirectory.collect(dryRun),
    aboutLoss: () => runDirectory.loss.report(),
    members: () => listMembers(parts),
    authorities: () => listAuthorities(parts),
    disputes: () => listDisputes(parts),
    migrations: () => migrationsOf(parts),
    leaving: () => leaveReport(parts),
  };
}

type Kinds = OptionKinds<Readonly<Record<string, unknown>>>;

/** What each verb takes, in its order. */
const verbKinds = {
  showAddress: { address: 'a text' },
  showBlock: { block: 'a text' },
  releaseAddress: { address: 'a text', force: 'true or false?' },
  dropName: { address: 'a text' },
  createToken: { wish: 'an object?', prepared: 'an object?' },
  tokens: {},
  revokeToken: { id: 'a text' },
  planRevocation: { member: 'a text' },
  planAuthorities: { keys: 'a list of texts', voter: 'a text' },
  pools: {},
  planPool: { name: 'a text', changes: 'a list of texts', writer: 'a text' },
  planAddition: { pool: 'a text', writer: 'a text' },
  planGrowth: { name: 'a text', prefix: 'a text', writer: 'a text' },
  planRuling: { against: 'a list of texts', writer: 'a text' },
  changeKey: { isEnd: 'true or false?', isForced: 'true or false?' },
  publishMembership: { entries: 'a list' },
  aboutForget: { member: 'a text' },
  forget: { member: 'a text', now: 'true or false?', unsafe: 'an object?', order: 'an object?' },
  leave: {},
  orderLeave: { member: 'a text', order: 'an object?' },
} as const satisfies Partial<Record<keyof Agent, Kinds>>;

type Verbs = Pick<Agent, Exclude<keyof typeof verbKinds, keyof CurrentCalls>> & CurrentCalls;

/** What may be refused. */
function verbsOf(parts: Parts): Verbs {
  return {
    showAddress: (address) => showAddress(parts, address),
    showBlock: (block) => showBlock(parts, block),
    releaseAddress: (address, force = false) => releaseAddress(parts, address, force),
    dropName: (address) => dropName(parts, address),
    createToken: (wish = {}, prepared) => createToken(parts, wish, prepared),
    tokens: () => listTokens(parts),
    revokeToken: (id) => revokeToken(parts, id),
    planRevocation: (member) => planRevocation(parts, member),
    planAuthorities: (keys, voter) => planAuthorities(parts, keys, voter),
    pools: () => listPools(parts),
    planPool: (name, changes, writer) => planPool(parts, name, changes, writer),
    planAddition: (pool, writer) => planAddition(parts, pool, writer),
    planGrowth: (name, prefix, writer) => planGrowth(parts, name, prefix, writer),
    planRuling: (against, writer) => planRuling(parts, against, writer),
    changeKey: (isEnd = false, isForced = false) => changeKey(parts, isEnd, isForced),
    publishMembership: (entries) => publishMembership(parts, entries),
    aboutForget: (member) => aboutForget(parts, member),
    forget: (member, now = false, unsafe?, order?) => forget(parts, member, now, unsafe, order),
    leave: () => leave(parts),
    orderLeave: (member, order?) => orderLeave(parts, member, order),
  };
}

/** The same verbs, which refuse what they cannot take, and everything once the signal says that the agent was stopped. */
function guarded(end: AbortSignal, verbs: Verbs): Verbs {
  const all = Object.entries<Kinds>(verbKinds).map(([name, kinds]) => {
    const call = verbs[name as keyof Verbs] as (...args: readonly unknown[]) => unknown;
    const names = Object.keys(kinds);
    return [
      name,
      (...args: readonly unknown[]) => {
        if (end.aborted) return stopped();
        const options = Object.fromEntries(names.map((option, at) => [option, args[at]]));
        const given = checkOptions(options, kinds);
        return given.ok ? call(...args) : given;
      },
    ];
  });
  return Object.fromEntries(all) as Verbs;
}
