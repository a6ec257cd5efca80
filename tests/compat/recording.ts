// What a release left on three nodes, as `record.ts` writes it into releases/, and how tests put it back on disk.

import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { uptime } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RangeAllocation } from '@hedgerow/node-agent';
import type { Cleanup } from '../support/cleanup.ts';
import { until } from '../support/until.ts';
import { type StoredTree, unpackTree } from './storedTree.ts';

/** A container that was running when the agents stopped. */
export interface RecordedContainer {
  readonly id: string;
  readonly pools: readonly string[];
  /** The answer to its ADD. */
  readonly result: { readonly ips: readonly { readonly address: string }[] };
}

/** One node. */
export interface RecordedNode {
  readonly name: string;
  readonly listen: string;
  /** The ranges that its options named, if any. */
  readonly namedRanges?: readonly string[];
  readonly containers: readonly RecordedContainer[];
  /** What its local API answered last, by path. */
  readonly answers: Readonly<Record<string, unknown>>;
  readonly state: StoredTree;
  readonly run: StoredTree;
}

/** A node of another cluster, which uses the encrypted tunnel. */
export interface EncryptedNode {
  /** The public WireGuard key of each member. */
  readonly tunnelKeys: Readonly<Record<string, string>>;
  readonly state: StoredTree;
}

/** Samples of rarely stored data, and the files, database notes and Kubernetes Secret in which the release stored them. */
export interface RecordedNotes {
  readonly samples: object;
  readonly files: StoredTree;
  readonly rows: Readonly<Record<string, string>>;
  readonly rosterSecret: object;
  /** A poll that reads the promise in `rows`. Missing before 0.8.0. */
  readonly poolPoll?: string;
}

/** A member's replies outside the direct protocol, in base64, each with what it says. */
export interface RecordedReplies {
  readonly member: string;
  readonly names: { readonly sample: object; readonly reply: string };
  readonly health: { readonly sample: object; readonly reply: string };
}

/** What a recorded peer publishes. */
export type PeerValue = { readonly key: string; readonly port: number };

/** A peer of `openRanges`, in a cluster of its own. */
export interface RecordedPeer {
  readonly name: string;
  readonly listen: string;
  /** Missing in 0.6.0. */
  readonly value?: PeerValue;
  /** The prefixes of its ranges, oldest first. */
  readonly own: readonly string[];
  readonly allocations: readonly RangeAllocation[];
  /** The prefixes of its pools. Missing before 0.9.0. */
  readonly pools?: readonly string[];
  readonly ephemeral?: true | undefined;
  readonly state: StoredTree;
}

/** An export of `openIpam`, with a name in it and the addresses of that name. */
export interface RecordedBackup {
  readonly text: string;
  readonly name: string;
  readonly addresses: readonly string[];
}

/** One release. Its keys and tokens protect nothing: the cluster existed only while it was recorded. */
export interface Recording {
  /** Its commit. */
  readonly release: string;
  readonly recordedAtMs: number;
  readonly bootId: string;
  /** Unused, and valid at `recordedAtMs`. */
  readonly token: string;
  readonly nodes: readonly [RecordedNode, RecordedNode, RecordedNode];
  /** A file with every key, and what the release made of it. */
  readonly config: { readonly text: string; readonly read: object };
  /** Missing in 623671a, which had no authority key. */
  readonly sealedAuthority?: { readonly passphrase: string; readonly files: StoredTree };
  /** The durable addresses that the second node exported. Missing before 0.3.0. */
  readonly durable?: readonly object[] | undefined;
  /** Encoded messages of each type, in base64. Missing in 623671a, whose protocol no later release speaks. */
  readonly direct?: {
    readonly version: number;
    readonly messages: readonly string[];
    /** The members that its drain orders cordon. Missing before 0.6.0. */
    readonly cordoned?: readonly string[];
  };
  /** One encoded message of each type of the name log, in base64. Missing before 0e8b7175. */
  readonly nameLogMessages?: readonly string[];
  /** Missing before 0.5.0. */
  readonly encrypted?: EncryptedNode;
  /** Missing before 0.5.0. */
  readonly notes?: RecordedNotes;
  /** Missing before 0.6.0. */
  readonly replies?: RecordedReplies;
  /** Missing before 0.6.0. */
  readonly rangePeers?: readonly RecordedPeer[];
  /** Missing before 0.8.0. */
  readonly backup?: RecordedBackup;
}

/** Where recordings are. */
export const recordingsDir: string = fileURLToPath(new URL('releases', import.meta.url));

/** The recording of a release. A version such as `0.2.0-fixes` names that release with later fixes. */
export function recordingOf(version: string): Recording {
  return JSON.parse(readFileSync(join(recordingsDir, `${version}.json`), 'utf8'));
}

/** The versions of all releases that have one. */
export function recordedReleases(): readonly string[] {
  return readdirSync(recordingsDir).map((name) => basename(name, '.json'));
}

/** The boot id of this machine. */
export function currentBootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}

/**
 * Puts a node back below `home`. With `bootId` its run directory is one of that boot, and its database is unchanged.
 * The agent's last heartbeat is dated a minute ago: the recorded uptime may lie in this machine's future, or days back.
 */
export function restoreNode(
  recording: Recording,
  node: RecordedNode,
  home: string,
  bootId: string = recording.bootId,
): { readonly stateDir: string; readonly runDir: string } {
  const [stateDir, runDir] = [join(home, node.name, 'state'), join(home, node.name, 'run')];
  unpackTree(node.state, stateDir);
  const stoppedAt = Math.max(0, uptime() - 60);
  unpackTree(node.run, runDir, (text) =>
    text
      .replaceAll(recording.bootId, bootId)
      .replace(/("(?:uptime|confirmed)Seconds":)[\d.]+/g, (_, key) => `${key}${stoppedAt}`),
  );
  return { stateDir, runDir };
}

/** Databases and tokens name where the nodes listen, so that is fixed: on loopback, below the ports of `freePort`. */
export function recordedAddress(index: number): string {
  return `/ip4/127.0.0.1/tcp/${lockPort + 1 + index}`;
}

const lockPort = 11_710;

/** Waits until no other test on this machine uses those addresses, and keeps them until the cleanup. */
export async function holdRecordedAddresses(cleanup: Cleanup): Promise<void> {
  const lock = createServer();
  const listen = (): Promise<boolean> =>
    new Promise((resolve, reject) => {
      lock.removeAllListeners().once('error', reject);
      lock.listen(lockPort, '127.0.0.1', () => resolve(true));
    });
  await until(`port ${lockPort} is free`, listen, 220_000);
  cleanup.add('recorded addresses', () => new Promise((resolve) => lock.close(resolve)));
}

/** The parts of an agent that `queryHealth` uses, where `member` owns every address and sends this reply (base64). */
export function partsWithHealthReply(member: string, reply: string): object {
  const pools = { current: new Map([['default', {}]]) };
  const view = { lookup: () => ({ owner: member }) };
  return {
    env: { replica: { members: new Set([member]), pools, view } },
    shell: { state: { member: 'self' } },
    transport: { queryHealth: async () => new Uint8Array(Buffer.from(reply, 'base64')) },
  };
}

/** The parts of an agent that `answerPoolQuestion` uses, where every pool exists and is unchanged. */
export function partsWithPools(store: object): object {
  const pools = { current: { has: () => true }, nextSequence: () => 1, sequenceOf: () => 0 };
  return { deferredStore: { flush: () => true }, env: { replica: { pools } }, state: { store } };
}

/** The parts of an agent that `RestoreCheck` uses, on a host that has a pool and no guardians. */
export function partsWithoutGuardians(store: object, isCopied: boolean): object {
  const pools = { current: new Map([['default', { name: 'default' }]]) };
  const replica = { pools, registers: { latest: () => undefined } };
  return { state: { store }, env: { replica }, options: {}, shell: { state: {} }, isCopied };
}

/** The addresses of a container, without prefix lengths. */
export function addressesOf({ result }: RecordedContainer): readonly string[] {
  return result.ips.map(({ address }) => address.replace(/\/.*/, ''));
}
