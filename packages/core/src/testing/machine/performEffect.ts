/** Performs the reducer's effects on a simulated node's disk, connections and run directory. */
import type { Effect } from '../../cluster/index.ts';
import type { Update } from '../../replica/types.ts';
import type { Random } from '../chance/index.ts';
import type { MachineInternals } from './inner.ts';
import { handleAgentEvent } from './operatorResponse.ts';
import { publishPools } from './publishPools.ts';
import { persist, persistAcceptor, persistCheckpoint, persistOffline } from './writing.ts';

const blockGoalByEffect = {
  publishBlock: 'publish',
  withdrawBlock: 'withdraw',
  closeBlock: 'close',
  reopenBlock: 'reopen',
} as const;

/** Executes one effect. `random`: the node's own random stream. */
export function performEffect(node: MachineInternals, effect: Effect, random: Random): void {
  const { cluster } = node;
  switch (effect.type) {
    case 'persist':
      return persist(node, effect, random);
    case 'persistAcceptor':
      return persistAcceptor(node, effect, random);
    case 'persistOffline':
      return persistOffline(node, effect.marks, random);
    case 'persistCheckpoint':
      return persistCheckpoint(node, effect, random);
    case 'dropAcceptor':
      return node.disk.dropAcceptor(effect.owner, effect.epoch);
    case 'storeLater':
      return node.disk.storeLater(effect.update, cluster.nowMs);
    case 'send':
      return send(node, effect);
    case 'gossip':
      return effect.isSent ? undefined : cluster.links.gossip(node, outgoingUpdate(node, effect));
    case 'peers':
      return cluster.links.stayConnected(node, effect.stayConnectedTo);
    case 'reject':
    case 'ignore':
      return cluster.links.refuse();
    case 'publishBlock':
      if (node.state?.fences?.size) publishPools(node);
      return setBlockGoal(node, effect);
    case 'withdrawBlock':
    case 'closeBlock':
    case 'reopenBlock':
      return setBlockGoal(node, effect);
    case 'wake':
      return node.wakeAt(effect.atMs);
    case 'event':
      return handleAgentEvent(node, effect.event);
  }
}

function send(node: MachineInternals, effect: Extract<Effect, { type: 'send' }>): void {
  const { disk, cluster } = node;
  if (effect.isAfterStore) {
    if (disk.isFull) return;
    disk.flushed = disk.updates.length;
  }
  cluster.links.send(node, effect.to, effect.message);
}

function setBlockGoal(
  node: MachineInternals,
  effect: Extract<Effect, { type: keyof typeof blockGoalByEffect }>,
): void {
  const { type, pool, prefix, request } = effect;
  const isNew = effect.type === 'publishBlock' && effect.isNew;
  const handover = effect.type === 'closeBlock' ? effect.handover : undefined;
  node.run.aim(
    blockGoalByEffect[type],
    pool,
    prefix,
    isNew,
    'skipsCooldown' in effect,
    handover,
    request,
  );
  node.pollSoon(10);
}

function outgoingUpdate(
  { replica }: MachineInternals,
  { update, since }: Extract<Effect, { type: 'gossip' }>,
): Update {
  return replica?.sent(update, since) ?? update;
}
