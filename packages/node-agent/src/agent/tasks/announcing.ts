/**
 * Tells the others how this node is reached, now and whenever that changes: networks come up after the agent, leases
 * end, and routes of others lead to what is told here.
 */

import type { Cidr } from '@hedgerow/core/address';
import type { Input } from '@hedgerow/core/cluster';
import { featureLevel } from '@hedgerow/core/internal/levels';
import { hostAddresses } from '../../host/machine/host.ts';
import { dialOf } from '../../host/machine/told.ts';
import { ownInPools, withNewest } from '../../host/routes/index.ts';
import { listenOf } from '../runtime/network.ts';
import type { Parts } from '../runtime/parts.ts';
import type { Task } from '../runtime/tasks.ts';
import { every } from './schedule.ts';

/** Between two looks at the addresses of this host. */
const lookMs = 30_000;

type Body = Extract<Input, { type: 'announce' }>['body'];

/** Announces at its start, and after each change. */
export function announceAddresses(
  parts: Parts,
  look: () => readonly string[] = () => hostAddresses(parts.pools),
  lookInPools: () => readonly Cidr[] = () =>
    ownInPools(parts.pools, withNewest(parts.tasks.host.near())),
): Task {
  let told = '';
  let hadInPools: readonly Cidr[] = [];
  const mayTell = createAllowance();
  /** An address of a pool is on this host now: until others know, one of their containers may get it. */
  const isUrgent = ({ inPools = [] }: Body): boolean =>
    inPools.some((prefix) => !hadInPools.includes(prefix));
  const tell = (): void => {
    const body = bodyOf(parts, look(), lookInPools());
    const text = JSON.stringify(body);
    if (text === told || !(isUrgent(body) || mayTell())) return;
    if (told !== '') {
      const { nodeAddresses, dial, inPools } = body;
      parts.log.info({ nodeAddresses, dial, inPools }, 'the addresses of this host changed');
    }
    told = text;
    hadInPools = body.inPools ?? [];
    parts.shell.dispatch({ type: 'announce', body, level: featureLevel });
    parts.routes?.update();
    parts.poolFiles.write();
  };
  const timer = every(lookMs, tell);
  return {
    start() {
      tell();
      // The pools decide which of the host's addresses are announced.
      parts.events.on('pools', tell);
      timer.start();
    },
    stop() {
      parts.events.off('pools', tell);
      timer.stop();
    },
  };
}

/** So many changes are told at once, and then one in this time. Milliseconds. */
const [mostAtOnce, oneInMs] = [30, 1_800_000];

/**
 * Each announcement is kept by all members for ever. An address that comes and goes twice a minute would use up all that this node may
 * publish within weeks.
 */
function createAllowance(): () => boolean {
  let left = mostAtOnce;
  let atMs = performance.now();
  return () => {
    const nowMs = performance.now();
    left = Math.min(mostAtOnce, left + (nowMs - atMs) / oneInMs);
    atMs = nowMs;
    if (left < 1) return false;
    left -= 1;
    return true;
  };
}

/** What this node says of itself. A host without addresses has lost its network: what was told last stays. */
function bodyOf(parts: Parts, hosts: readonly string[], here: readonly Cidr[]): Body {
  const { options, state, transport, name, env } = parts;
  const { advertise = [], nodeAddresses = [], zone = '' } = options;
  const last = env.replica.members.get(state.key.member);
  const listen = listenOf(options);
  const dial = dialOf({ advertise, listen, listening: transport.addresses() }, hosts);
  const reached = nodeAddresses.length > 0 ? nodeAddresses : hosts;
  const isCutOff = hosts.length === 0 && here.length === 0;
  const inPools = isCutOff ? (last?.inPools ?? []) : here;
  return {
    name,
    zone,
    store: state.store.storeId,
    nodeAddresses: reached.length > 0 ? reached : (last?.nodeAddresses ?? []),
    dial: dial.length > 0 ? dial : (last?.dial ?? []),
    // Whatever the operator says of how this host is reached: nobody may give what it has to a container.
    ...(inPools.length === 0 ? {} : { inPools }),
  };
}
