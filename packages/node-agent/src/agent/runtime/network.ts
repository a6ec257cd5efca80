/** What an agent has of the network: its transport, and the routes of its host. */
import { type Env, isLargeCluster, type Message } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import type { AgentOptions } from '../../contract/agent.ts';
import {
  createNextHops,
  createRoutes,
  desiredRoutes,
  type HostNetwork,
  hostNetworks,
  onlyRouted,
  type RouteProblem,
  type Routes,
  tableOf,
} from '../../host/routes/index.ts';
import type { RunDirectory } from '../../rundir/index.ts';
import type { State } from '../../store/index.ts';
import {
  createTransport,
  defaultListen,
  ownAddresses,
  type Transport,
} from '../../transport/index.ts';
import { createAllowance, type Guests, tellRevoked } from '../admission/access.ts';
import { answerJoin, type Entrance, whyNot } from '../admission/answerJoin.ts';
import type { PreSharedKeys } from '../admission/preSharedKeys.ts';
import type { Parts } from './parts.ts';
import type { Shell } from './shell.ts';

/** Where the agent listens, as the operator wants it. */
export function listenOf({ listen }: Pick<AgentOptions, 'listen'>): readonly string[] {
  return listen ?? defaultListen;
}

/** What happens on the network and is no input of the shell. */
interface Callers {
  readonly onConnected: () => void;
  readonly onAsked: () => Uint8Array | undefined;
  readonly onAskedAlarms: () => Uint8Array | undefined;
  readonly onAskedToLook: () => Promise<Uint8Array | undefined>;
  /** Looks at this host's containers: see `Parts.kernel`. */
  readonly look: (mayReuse: boolean) => Promise<void>;
  readonly onOrdered: (order: Uint8Array) => void;
}

/** The connections to other members: what comes in goes to the shell. */
export async function openTransport(
  options: AgentOptions,
  entrance: Entrance &
    Pick<RunDirectory, 'stock'> & { readonly shell: Shell; readonly guests: Guests },
  preSharedKeys: PreSharedKeys,
  { onConnected, onAsked, onAskedAlarms, onAskedToLook, onOrdered, look }: Callers,
): Promise<Transport> {
  const { state, env, shell, log, guests } = entrance;
  const { network, bootstrap } = state.store.identity;
  const advertise = options.advertise ?? [];
  const mayPublish = createAllowance(env, log);
  const transport = await createTransport({
    key: state.key,
    keys: () => preSharedKeys.keys,
    network,
    listen: listenOf(options),
    advertise,
    bootstrap: options.peers ?? [],
    fallback: bootstrap,
    admits: (peer) => env.replica.admissions.isAdmitted(peer),
    isGuest: (peer) => guests.has(peer),
    placesOf: (member) => {
      const { registers, admissions } = env.replica;
      if (!isLargeCluster(shell.state) || registers.isGone(member)) return undefined;
      // Who was taken out is told when it comes, and called by nobody.
      if (admissions.isRevoked(member)) return undefined;
      return env.replica.members.get(member)?.dial;
    },
    log: (level, text, data) => log[level](data ?? {}, text),
    handlers: {
      onConnected: (peer, roundTripMs = 0) => {
        shell.dispatch({ type: 'connected', peer, roundTripMs });
        void tellRevoked(env, transport, peer);
        if (preSharedKeys.told !== undefined) transport.tellKeys(preSharedKeys.told, peer);
        onConnected();
      },
      onDisconnected: (peer, isSilent) => {
        guests.disconnected(peer);
        shell.dispatch({ type: 'disconnected', peer, isSilent });
      },
      whyNot: (peer) => whyNot(entrance, peer),
      onKeys: (from, told) => {
        if (preSharedKeys.hear(from, told)) transport.tellKeys(told);
        const later = preSharedKeys.laterThan(told);
        if (later !== undefined) transport.tellKeys(later, from);
      },
      onAsked,
      onAskedAlarms,
      onAskedToLook,
      onOrdered,
      onJoin: (peer, question, seenAt) => answerJoin(entrance, peer, question, seenAt),
      onMessage: (from, message) => {
        guests.hear(from, message);
        // Of a grant this node publishes the record.
        if (('update' in message || message.type === 'grant') && !mayPublish(from)) return;
        const input = { type: 'message', from, message } as const;
        const dispatch = (): void => {
          // The last count may be a second old, and a pool must not be called full if a container has just stopped.
          const blocks = blocksAskedBy(message, entrance);
          shell.dispatch(blocks === undefined ? input : { ...input, blocks });
        };
        // No block is granted while one of its addresses is live here.
        if (message.type === 'request') void look(true).then(dispatch);
        else dispatch();
      },
      checkGossip: (from, update) => (mayPublish(from) ? shell.offer(update, from) : 'ignore'),
    },
  });
  return transport;
}

/** What is learned in each round of the routes. */
export interface RouteEvents {
  readonly onProblems: (problems: readonly RouteProblem[]) => void;
  readonly onNetworks: (networks: readonly HostNetwork[]) => void;
}

/** Routes to what others own; undefined where this agent is to write none. */
export function openRoutes(
  options: AgentOptions,
  { key }: State,
  { replica }: Env,
  transport: Transport,
  { onProblems, onNetworks }: RouteEvents,
): Routes | undefined {
  if (options.routes !== 'host-gw') return undefined;
  const hops = createNextHops();
  const pools = () => [...replica.pools.current.values()];
  return createRoutes({
    table: tableOf(pools),
    desired: async () => {
      const networks = await hostNetworks();
      onNetworks(networks);
      const here = { own: ownAddresses(), connected: transport.remoteAddresses(), networks };
      const { view, members, admissions } = replica;
      hops.keep(members);
      const wanted = desiredRoutes(
        view,
        members,
        key.member,
        (member, told) => hops.choose(member, told, here),
        (owner) => admissions.isAdmitted(owner),
      );
      return onlyRouted(wanted, pools(), networks);
    },
    onProblems,
  });
}

/** The blocks that a survey, or a request for a requested address, is about. */
function blocksAskedBy(
  message: Message,
  { shell, stock }: Pick<RunDirectory, 'stock'> & { readonly shell: Shell },
): ReturnType<RunDirectory['stock']> | undefined {
  if (!('pool' in message) || !shell.state.pools.has(message.pool)) return undefined;
  if (message.type === 'survey') return stock(message.pool, message.excluded);
  const isRequested = message.type === 'request' && message.isRequested === true;
  return isRequested && message.block ? stock(message.pool, [], message.block) : undefined;
}

/** How long somebody who was taken out stays connected, to hear of that. */
const partingMs = 1000;

/**
 * The members as the set has them are those to stay connected with, in a large cluster only some; those who left, were forgotten
 * or taken out are not. The last are cut off soon.
 */
export function learnPeers({ env, transport, state, shell, options }: Parts): void {
  const { members, registers, admissions } = env.replica;
  const known = shell.state.stayConnectedTo?.keys() ?? members.keys();
  const others = [...known].flatMap((member) => {
    const body = member === state.key.member ? undefined : members.get(member);
    return body === undefined ? [] : [body];
  });
  const isGone = ({ member }: { readonly member: MemberId }): boolean =>
    registers.isGone(member) || !admissions.isAdmitted(member);
  // A retired member is not listed, but a token or the configuration may still name it.
  const named = [...state.store.identity.bootstrap, ...(options.peers ?? [])];
  const retired = named
    .flatMap((address) => /\/p2p\/(\w+)$/.exec(address)?.[1] ?? [])
    .filter((member) => registers.isGone(member));
  transport.setPeers(
    others.filter((each) => !isGone(each)).map(({ member, dial }) => ({ member, dial })),
    new Set([...others.filter(isGone).map(({ member }) => member), ...retired]),
  );
  for (const member of transport.remoteAddresses().keys()) {
    if (!admissions.isRevoked(member)) continue;
    void tellRevoked(env, transport, member);
    setTimeout(() => void transport.disconnect(member), partingMs).unref();
  }
}
