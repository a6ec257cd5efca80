/** Connects the transport to the rest of the agent. */

import type { BlockStock } from '@hedgerow/core/internal/claims';
import { isLargeCluster, type Message } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AgentOptions } from '../../contract/agent.ts';
import { detach } from '../../support/bugs.ts';
import { createPublishLimitCheck, sendRevocation } from '../admission/access.ts';
import { answerJoin, explainNonMember } from '../admission/answerJoin.ts';
import { alarmFor } from '../audience.ts';
import { createTransport, defaultListen, type Transport } from '../transport/index.ts';
import type { DialFault, TransportOptions } from '../transport/types.ts';
import { memberInMultiaddr } from './latestToken.ts';
import { otherClusterAlarms } from './otherClusters.ts';
import type { Parts, PortSharing, StoredNode } from './parts.ts';
import type { RequestHandlers } from './tasks.ts';

/** The configured listen addresses, or the default ones. */
export function listenAddresses({ listen }: Pick<AgentOptions, 'listen'>): readonly string[] {
  return listen ?? defaultListen;
}

/** Passes on a peer's key ring if this node adopts it, and replies with this node's ring if that is newer. */
function exchangeKeyRing(
  preSharedKeys: Parts['preSharedKeys'],
  transport: Transport,
  from: MemberId,
  encodedRing: Uint8Array,
): void {
  if (preSharedKeys.receiveKeyRing(from, encodedRing)) transport.sendKeys(encodedRing);
  const newerRing = preSharedKeys.ringIfNewerThan(encodedRing);
  if (newerRing !== undefined) transport.sendKeys(newerRing, from);
}

/**
 * Creates the transport, which connects this node to other members. `parts` is called only after the transport has
 * started.
 */
export async function openTransport(
  node: StoredNode & PortSharing & Pick<Parts, 'guests' | 'preSharedKeys'>,
  parts: () => Parts,
): Promise<Transport> {
  const { options, state, env, shell, log, guests, preSharedKeys } = node;
  const currentHandlers = (): RequestHandlers | undefined => parts().tasks.requests.handlers();
  const mayPublish = createPublishLimitCheck(env, log);
  const transport = await createTransport({
    advice: node.audience.advice,
    key: state.key,
    keys: () => preSharedKeys.keys,
    network: state.store.identity.network,
    listen: listenAddresses(options),
    advertise: options.advertise ?? [],
    bootstrap: options.peers ?? [],
    fallback: state.store.identity.bootstrap,
    polls: node.polls,
    admits: (peer) => env.replica.admissions.isAdmitted(peer),
    isGuest: (peer) => guests.has(peer),
    lookUpAddresses: (member) => onDemandAddresses(node, member),
    log: (level, text, data) => log[level](data ?? {}, text),
    handlers: {
      onConnected: (peer, roundTripMs = 0) => {
        shell.dispatch({ type: 'connected', peer, roundTripMs });
        detach(sendRevocation(env, transport, peer));
        if (preSharedKeys.encodedRing !== undefined)
          transport.sendKeys(preSharedKeys.encodedRing, peer);
        for (const feature of parts().features) feature.connected?.(peer);
      },
      onDisconnected: (peer, isSilent) => {
        guests.disconnected(peer);
        shell.dispatch({ type: 'disconnected', peer, isSilent });
        for (const feature of parts().features) feature.disconnected?.(peer);
      },
      onNameLog: (from, frame) => {
        for (const feature of parts().features) feature.onFrame?.(from, frame);
      },
      onDialFault: (fault) => reportDialFault(parts(), fault),
      rejectionReason: (peer) => explainNonMember(node, peer),
      onKeys: (from, encodedRing) => exchangeKeyRing(preSharedKeys, transport, from, encodedRing),
      ...requestHandlers(currentHandlers),
      onJoin: (...request) =>
        currentHandlers()?.join(...request) ?? answerJoin(parts(), ...request),
      onMessage: (from, message) => {
        guests.onMessage(from, message);
        // Grants are subject to the sender's publishing limit too, because this node would publish their records.
        if (('update' in message || message.type === 'grant') && !mayPublish(from)) return;
        dispatchMessage(parts(), from, message);
      },
      checkGossip: (from, update) =>
        mayPublish(from) ? shell.dispatchGossip(update, from) : 'ignore',
    },
  });
  return transport;
}

function dispatchMessage(parts: Parts, from: MemberId, message: Message): void {
  const { features, shell } = parts;
  for (const feature of features) feature.received?.(from, message);
  const input = { type: 'message', from, message } as const;
  const dispatch = (): void => {
    // Count free addresses now. The last count may be a second old, and miss a container that has just stopped.
    const blocks = requestedBlockUsage(message, parts);
    shell.dispatch(blocks === undefined ? input : { ...input, blocks });
  };
  // Scan before answering a request for space, so that no block with a live address is granted.
  const scan = message.type === 'request' ? parts.blocks.scan(true) : undefined;
  if (scan) detach(scan.then(dispatch));
  else dispatch();
}

function onDemandAddresses(
  { shell, env }: StoredNode,
  member: MemberId,
): readonly string[] | undefined {
  if (!isLargeCluster(shell.state) || env.replica.registers.isGone(member)) return undefined;
  // Never dial a revoked member. It learns of its revocation when it connects.
  if (env.replica.admissions.isRevoked(member)) return undefined;
  return env.replica.members.get(member)?.dial;
}

function reportDialFault(parts: Parts, fault: DialFault): void {
  const { transport, events, tasks } = parts;
  const failedDials = transport.dials().filter(({ refusal }) => refusal?.code === fault);
  for (const alarm of otherClusterAlarms(failedDials)) {
    tasks.statusPublisher.publishSoon();
    events.emit('alarm', alarmFor(parts, alarm));
  }
}

function requestHandlers(
  requests: () => RequestHandlers | undefined,
): Partial<TransportOptions['handlers']> {
  return {
    onStatusQuery: () => requests()?.nodeSummary(),
    onAlarmsQuery: () => requests()?.alarms(),
    onRoutesQuery: () => requests()?.routes(),
    onHealthQuery: async () => requests()?.health(),
    onScanRequest: async () => requests()?.scan(),
    onQuery: async (question, from) => requests()?.query(question, from),
    onLeaveOrder: (order) => requests()?.handleOrder(order),
  };
}

/**
 * Counts the free addresses in the blocks that a message asks about. Only a `survey`, or a `request` for a specific
 * address, needs these counts.
 */
function requestedBlockUsage(
  message: Message,
  { shell, blocks }: Parts,
): readonly BlockStock[] | undefined {
  if (!('pool' in message) || !shell.state.pools.has(message.pool)) return undefined;
  if (message.type === 'survey') return blocks.countFree(message.pool, message.excluded);
  const isRequested = message.type === 'request' && message.isRequested === true;
  return isRequested && message.block
    ? blocks.countFree(message.pool, [], message.block)
    : undefined;
}

/** How long a revoked member stays connected, so that it can receive its revocation. */
const disconnectDelayMs = 1000;

/**
 * Tells the transport which members to stay connected to: all current ones or, in a large cluster, those that the
 * reducer chose. Disconnects revoked members after `disconnectDelayMs`.
 */
export function updateTransportPeers({
  env,
  transport,
  state,
  shell,
  options,
  blocks,
}: Pick<Parts, 'env' | 'transport' | 'state' | 'shell' | 'options' | 'blocks'>): void {
  const { members, registers, admissions } = env.replica;
  const membersToConnect = shell.state.stayConnectedTo?.keys() ?? members.keys();
  const others = [...membersToConnect].flatMap((member) => {
    const body = member === state.key.member ? undefined : members.get(member);
    return body === undefined ? [] : [body];
  });
  const isDeparted = ({ member }: { readonly member: MemberId }): boolean =>
    registers.isGone(member) || !admissions.isAdmitted(member);
  // Do not dial retired members either. They are not in the member list, but a token or `peers` may still name them.
  const configuredAddresses = [...state.store.identity.bootstrap, ...(options.peers ?? [])];
  const departedMembers = configuredAddresses
    .flatMap((address) => memberInMultiaddr(address) ?? [])
    .filter((member) => registers.isGone(member));
  // The others do not know that they could dial a member that has just started or joined.
  const dialsFirst =
    blocks.isAwaited === true && !isLargeCluster(shell.state) && transport.connected().length < 2;
  // A lasting member leaves the redialling to an ephemeral one, which is probably dead.
  const dialsBack = (member: MemberId): boolean =>
    admissions.isEphemeral(member) && !admissions.isEphemeral(state.key.member);
  transport.setPeers(
    others
      .filter((each) => !isDeparted(each))
      .map(({ member, dial }) => ({ member, dial, dialsBack: dialsBack(member) })),
    new Set([...others.filter(isDeparted).map(({ member }) => member), ...departedMembers]),
    dialsFirst,
  );
  for (const member of transport.remoteAddresses().keys()) {
    if (!admissions.isRevoked(member)) continue;
    detach(sendRevocation(env, transport, member));
    setTimeout(() => detach(transport.disconnect(member)), disconnectDelayMs).unref();
  }
}
