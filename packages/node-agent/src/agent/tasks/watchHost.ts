/** What the agent sees to on its host: old routes go, pools that meet other networks are told, and plugins know pools as they are. */
import { existsSync } from 'node:fs';
import { bitsOf } from '@hedgerow/core/address';
import { isLargeCluster } from '@hedgerow/core/cluster';
import type { MemberBody } from '@hedgerow/core/entries';
import { type FencedPool, isInForce } from '@hedgerow/core/internal/fence';
import { isLauncher } from '@hedgerow/core/internal/podNames';
import type { NamedClaim } from '../../host/leaks/claimList.ts';
import {
  createPresence,
  hostRoutes,
  isPodBridge,
  maxHeldBack,
  neighbourhood,
  overlapWarnings,
  removeLeftRoutes,
  strayWarnings,
  toldIn,
} from '../../host/routes/index.ts';
import { databasePath } from '../../store/index.ts';
import { heldInForce, noteBlind } from '../runtime/findings.ts';
import type { Parts } from '../runtime/parts.ts';
import { poolsHere } from '../runtime/poolsHere.ts';
import { sharedWithHosts, vmWarnings } from '../status/warnings.ts';

/** Networks come and go while an agent runs, and so do agents of other clusters. */
const lookEveryMs = 60_000;

/** After members changed, what they tell of their hosts is looked at once for all that changes within this time. */
const soonMs = 100;

/** Plugins of this host know pools as they are from now on. False where their files could not be written. */
export function tellPools(parts: Parts): boolean {
  const pools = poolsHere(parts, parts.shell.state.register.value.estate.holdings);
  parts.areAllHostsTold =
    parts.held.length === 0 &&
    pools.every(({ exclude = [], fenced }) => exclude.length < maxHeldBack && fenced === undefined);
  const isWritten = parts.runDirectory.setPools(pools);
  parts.isFencePublished = isWritten || pools.every(({ fenced }) => fenced === undefined);
  tellWithheld(parts, pools);
  return isWritten;
}

/** The reducer must not count as free what plugins may not allocate. That follows the pool's own exclusions, and precedes the fence. */
function tellWithheld(parts: Parts, published: readonly FencedPool[]): void {
  for (const { name, exclude = [], fenced = 0 } of published) {
    const own = parts.env.replica.pools.current.get(name)?.exclude?.length ?? 0;
    const prefixes = exclude.slice(own, exclude.length - fenced);
    const held = heldInForce(parts.env, parts.held)
      .filter(({ pool }) => pool === name)
      .map(({ address, text }) => `${text}/${bitsOf(address.family)}`);
    const told = [...prefixes, ...held].join();
    if (told === (parts.withheld.get(name) ?? '')) continue;
    parts.withheld.set(name, told);
    parts.shell.dispatch({ type: 'withheld', pool: name, prefixes, held });
  }
}

/**
 * Looks at once, when pools or networks change, and now and then. What members tell of their hosts is compared with the last look:
 * a look starts several programs, and in a large cluster somebody comes or goes all the time.
 */
export function watchHost(parts: Parts): { readonly stop: () => void } {
  if (parts.options.routes !== 'host-gw') void removeLeft(parts);
  const presence = createPresence();
  let isLooking = false;
  let ofHost: readonly string[] = [];
  let claims: readonly NamedClaim[] = [];
  let soon: NodeJS.Timeout | undefined;
  const tellMembers = (): void => {
    soon = undefined;
    tellPools(parts);
    const ofVms = vmWarnings(parts.pools, claims);
    warn(parts, [...lostState(parts), ...sharedWithHosts(parts), ...ofHost, ...ofVms]);
  };
  const lookNow = async (): Promise<void> => {
    presence.show(parts.pools);
    if (isLooking) return;
    isLooking = true;
    ofHost = (await look(parts)) ?? ofHost;
    claims = (await parts.runDirectory.claims()).filter(({ pod = '' }) => isLauncher(pod));
    isLooking = false;
    parts.lan.refresh();
    tellMembers();
  };
  void lookNow();
  parts.lookAtHost = lookNow;
  parts.events.on('pools', lookNow);
  // Many join at once, and one that lies could announce itself all the time.
  const tellSoon = (members: readonly MemberBody[]): void => {
    if (mayKeepBack(parts, members)) soon ??= setTimeout(tellMembers, soonMs).unref();
  };
  parts.events.on('members', tellSoon);
  const timer = setInterval(lookNow, lookEveryMs);
  timer.unref();
  return {
    stop: () => {
      parts.events.off('pools', lookNow);
      parts.events.off('members', tellSoon);
      clearTimeout(soon);
      parts.lookAtHost = () => undefined;
      clearInterval(timer);
      presence.stop();
    },
  };
}

/**
 * True where news of these members may keep addresses from containers. In a large cluster other news are no reason to go through all
 * members: what a host has no more is given again after the next look.
 */
function mayKeepBack({ shell, pools }: Parts, members: readonly MemberBody[]): boolean {
  if (!isLargeCluster(shell.state)) return true;
  return members.some((body) => pools.some((pool) => toldIn(pool, body).length > 0));
}

/** An open database works on without its name, and the next start finds nothing. */
function lostState({ options: { stateDir } }: Parts): readonly string[] {
  const path = databasePath(stateDir);
  if (existsSync(path)) return [];
  return [
    `the database ${path} was removed while this agent was running. When the agent stops, this node loses its membership, and its space is unusable until it is forgotten. Run "hedgerow leave" before stopping it, then "hedgerow join"`,
  ];
}

async function removeLeft({ pools, log }: Parts): Promise<void> {
  try {
    const routes = await removeLeftRoutes(pools);
    if (routes > 0) log.info({ routes }, 'removed the routes that an earlier start had written');
  } catch (error) {
    log.debug({ problem: String(error) }, 'cannot list the routes of an earlier start');
  }
}

/** What is wrong between the pools and the networks of this host; undefined where it cannot be looked at. */
async function look(parts: Parts): Promise<readonly string[] | undefined> {
  try {
    const near = await neighbourhood();
    const routes = await hostRoutes();
    parts.near = near;
    noteBlind(parts, 'networks', undefined);
    const { pools } = parts;
    const networks = near.networks.filter(
      (network) => !pools.some((pool) => isPodBridge(network, pool)),
    );
    const fences = [...(parts.shell.state.fences ?? [])];
    const migrating = fences.flatMap(([pool, fence]) => (isInForce(fence) ? [pool] : []));
    const migrated = fences.flatMap(([pool, { state }]) => (state === 'ended' ? [pool] : []));
    return [
      ...overlapWarnings(pools, { ...near, networks }, routes, migrating, migrated),
      ...(await strayWarnings(pools)),
    ];
  } catch (error) {
    noteBlind(parts, 'networks', (error as Error).message);
    return undefined;
  }
}

/** `status` has them from now on; the log has each once. */
function warn(parts: Parts, found: readonly string[]): void {
  const before = new Set(parts.hostWarnings);
  for (const warning of found) if (!before.has(warning)) parts.log.warn({}, warning);
  parts.hostWarnings = found;
}
