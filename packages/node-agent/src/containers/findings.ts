/**
 * What this node has found on its host: addresses that are live without a claim, foreign machines, and safety checks that could
 * not run. The database keeps the first two across a restart.
 */

import { type Address, parseAddress } from '@hedgerow/core/address';
import type { Alarm, Env } from '@hedgerow/core/internal/cluster';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import * as z from 'zod';
import type { Log } from '../contract/log.ts';
import type { ForeignStatus } from '../contract/status.ts';
import { isInMigration } from '../member/status/unavailable.ts';
import type { OpenedState } from '../member/store/index.ts';
import { formatMachines, type Machine, parseMachines } from './lan/index.ts';
import type { LocalNetwork } from './networks/localNetwork.ts';
import {
  readLocalNetwork,
  tunnelDeviceName,
  withCurrentAddresses,
} from './networks/localNetwork.ts';

const heldAddressesNoteName = 'held-addresses';

/** What this node knows about its host. */
interface HostFindings {
  /** The networks, addresses and routers of this host. */
  readonly localNetwork: LocalNetwork;
  /** The addresses of this host: those of `near`, and any that `readAddresses` last found besides. */
  readonly addresses: readonly Address[];
  /** The foreign machines that answer for addresses of this node. */
  readonly foreign: ForeignMachines;
  /** Addresses that are live on this host without a claim. */
  readonly held: readonly HeldAddress[];
  /** Like `held`, but in the space of other members. This node announces them. */
  readonly inOtherSpace: readonly HeldAddress[];
  /** Why this host cannot separate isolated pools from the others. */
  readonly isolationObstacle: IsolationObstacle | undefined;
  /** Conflicts between the pools and this host. */
  readonly warnings: readonly Condition[];
  /** The alarms for containers that have the address of a member's host. */
  readonly hostConflicts: readonly Alarm[];
}

/**
 * Holds the findings about this host. The tasks that inspect the host write them, and all other code only reads them.
 */
export interface FindingsStore extends HostFindings {
  /** Reads the addresses of this host's interfaces, without starting a program. */
  readAddresses(): void;
  /** `localNetwork` with the addresses that the interfaces have now. */
  currentNetwork(): LocalNetwork;
  setLocalNetwork(near: LocalNetwork): void;
  setForeign(foreign: ForeignMachines): void;
  setHeld(held: readonly HeldAddress[]): void;
  setInOtherSpace(found: readonly HeldAddress[]): void;
  setIsolationObstacle(obstacle: IsolationObstacle | undefined): void;
  setWarnings(warnings: readonly Condition[]): void;
  setHostConflicts(alarms: readonly Alarm[]): void;
}

/** Inspects the host's networks, and loads the held addresses and foreign machines that the previous start stored. */
export async function openFindings(
  state: OpenedState,
  log: Log,
  bootId: string,
): Promise<FindingsStore> {
  const tunnel = tunnelDeviceName(state.store.identity.network);
  const emptyNetwork: LocalNetwork = { networks: [], addresses: [], routers: [], tunnel };
  const localNetwork = await readLocalNetwork(tunnel).catch(() => emptyNetwork);
  const findings = {
    localNetwork,
    addresses: localNetwork.addresses,
    foreign: loadForeignMachines(state, log),
    held: loadHeldAddresses(state, log, bootId),
    inOtherSpace: [] as readonly HeldAddress[],
    isolationObstacle: loadIsolationObstacle(state),
    warnings: [] as readonly Condition[],
    hostConflicts: [] as readonly Alarm[],
    currentNetwork: (): LocalNetwork => withCurrentAddresses(findings.localNetwork),
    readAddresses(): void {
      findings.addresses = findings.currentNetwork().addresses;
    },
    setLocalNetwork(found: LocalNetwork): void {
      findings.localNetwork = found;
    },
    setForeign(found: ForeignMachines): void {
      findings.foreign = found;
    },
    setHeld(found: readonly HeldAddress[]): void {
      findings.held = found;
    },
    setInOtherSpace(found: readonly HeldAddress[]): void {
      findings.inOtherSpace = found;
    },
    setIsolationObstacle(found: IsolationObstacle | undefined): void {
      findings.isolationObstacle = found;
    },
    setWarnings(found: readonly Condition[]): void {
      findings.warnings = found;
    },
    setHostConflicts(found: readonly Alarm[]): void {
      findings.hostConflicts = found;
    },
  };
  return findings;
}

/** One held address. */
export interface HeldAddress {
  readonly pool: string;
  readonly address: Address;
  /** The address in canonical notation. */
  readonly text: string;
  /** A description, for messages, of the network namespace in which the agent saw the address. */
  readonly where: string;
}

const heldSchema = z.object({
  bootId: z.string(),
  held: z.array(z.object({ pool: z.string(), text: z.string(), where: z.string() })),
});

/**
 * Loads the held addresses that the previous start stored on this boot. A damaged note is only logged, because the
 * first scan of the host finds them again.
 */
function loadHeldAddresses(
  { store }: OpenedState,
  log: Log,
  bootId: string,
): readonly HeldAddress[] {
  const text = store.note(heldAddressesNoteName);
  if (text.ok && text.value === undefined) return [];
  try {
    const stored = heldSchema.parse(JSON.parse((text.ok && text.value) || ''));
    return (stored.bootId === bootId ? stored.held : []).flatMap((each) => {
      const address = parseAddress(each.text);
      return address.ok ? [{ ...each, address: address.value }] : [];
    });
  } catch {
    log.warn({}, 'cannot read the stored list of held addresses; it is built again');
    return [];
  }
}

/** Stores the held addresses, replacing the previous list. */
export function storeHeldAddresses(
  { store }: OpenedState,
  log: Log,
  bootId: string,
  all: readonly HeldAddress[],
): void {
  const held = all.map(({ pool, text, where }) => ({ pool, text, where }));
  const text = held.length === 0 ? undefined : JSON.stringify({ bootId, held });
  const stored = store.putNotes({ [heldAddressesNoteName]: text });
  if (!stored.ok) log.warn({}, `cannot store the held addresses: ${stored.error.message}`);
}

const foreignMachinesNoteName = 'foreign-machines';

/** The foreign machines that this node knows of. Replaced after each scan of the neighbour table. */
export interface ForeignMachines {
  readonly machines: readonly Machine[];
  readonly reports: readonly ForeignStatus[];
  readonly warnings: readonly Condition[];
}

/** Loads the stored foreign machines. A damaged note is only logged, because the agent detects the machines again. */
function loadForeignMachines({ store }: OpenedState, log: Log): ForeignMachines {
  const text = store.note(foreignMachinesNoteName);
  const machines = text.ok ? parseMachines(text.value ?? '[]') : undefined;
  if (machines === undefined)
    log.warn({}, 'cannot read the stored list of foreign machines; it is built again');
  return { machines: machines ?? [], reports: [], warnings: [] };
}

/** Stores the foreign machines, except static neighbour entries, which count only while the kernel has them. */
export function storeForeignMachines(
  { store }: OpenedState,
  log: Log,
  machines: readonly Machine[],
): void {
  const dynamicMachines = machines.filter(({ seenAtMs }) => seenAtMs > 0);
  const stored = store.putNotes({
    [foreignMachinesNoteName]:
      dynamicMachines.length === 0 ? undefined : formatMachines(dynamicMachines),
  });
  if (!stored.ok) log.warn({}, `cannot store the foreign machines: ${stored.error.message}`);
}

const isolationNoteName = 'isolation-obstacle';

/** The agent manages no firewall rules, or cannot write them. */
export type IsolationObstacle =
  { readonly cause: 'unmanaged' } | { readonly cause: 'no-rules'; readonly detail: string };

/** The note is the obstacle's `detail`, or else its cause. Without a readable note, this start finds the obstacle again. */
export function loadIsolationObstacle({ store }: OpenedState): IsolationObstacle | undefined {
  const note = store.note(isolationNoteName);
  if (!note.ok || note.value === undefined) return undefined;
  return note.value === 'unmanaged'
    ? { cause: note.value }
    : { cause: 'no-rules', detail: note.value };
}

/** Stores the obstacle, or that there is none. */
export function storeIsolationObstacle(
  { store }: OpenedState,
  log: Log,
  obstacle: IsolationObstacle | undefined,
): void {
  const text = obstacle?.cause === 'no-rules' ? obstacle.detail : obstacle?.cause;
  const stored = store.putNotes({ [isolationNoteName]: text });
  if (!stored.ok) log.warn({}, `cannot store whether pools are isolated: ${stored.error.message}`);
}

/** True if the pool's current fence says that containers of the old allocator may have this address. */
export function isMigrating({ replica, signer }: Env, pool: string, address: Address): boolean {
  return isInMigration(replica.fences.of(signer.member).get(pool), address);
}
