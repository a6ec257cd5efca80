/** Everything that the facts and steps of `up` and `down` may read or change. Tests replace it. */
import { ok, type Result } from '@hedgerow/core';
import type { Address } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../contract/pools.ts';
import type { Born } from '../../member/index.ts';
import type { StoredMember } from '../../member/setup/storedMember.ts';
import type { JoinTerms } from '../joining.ts';

/** The text of a file, or the target of a symbolic link. */
export type FileContent = string | { readonly link: string };

/** This host's member. `end` is set if it has left, or was forgotten or revoked. */
export type LocalMember = Born & { readonly end?: string | undefined };

/** The files and programs of the machine that `up` and `down` work on. */
export interface Host {
  readonly node: LocalNode;
  /** Prints a warning or a note. */
  notify(line: string): void;
  /** Runs a program and returns its output. Code: `install`. */
  exec(program: string, ...args: string[]): Promise<Result<string>>;
  /** Sends a GET request to Docker's API, or a POST request with `body`. Code: `engine`. */
  callDocker<Reply>(path: string, body?: object): Promise<Result<Reply>>;
  /** True if Docker is stopped, and any call of `docker` would make systemd start it. */
  wouldStartDocker(): Promise<boolean>;
  isInstalled(program: string): boolean;
  /** The path of one of Hedgerow's own programs. */
  programPath(name: 'hedgerow' | 'hedgerow-ipam'): string | undefined;
  isListening(socket: string): Promise<boolean>;
  /** The addresses of running containers, whichever allocator they use. */
  containerAddresses(): Promise<readonly Address[]>;
  exists(path: string): boolean;
  /** The sorted names in a directory; none if it cannot be read. */
  list(directory: string): readonly string[];
  /** Returns a file's text, or '' if it cannot be read. */
  read(path: string): string;
  /** What is at this path, without following a link. */
  contentAt(path: string): FileContent | undefined;
  /** Reads the options in a configuration file. A missing file has none. Code: `config`. */
  readConfig(path: string): Result<Record<string, unknown>>;
  /** Returns the text of a CNI network file. Throws if it cannot be read, or is too large. */
  readNetworkFile(path: string): string;
  /** Writes a file or a link, and creates its directory if necessary. Code: `install`. */
  write(path: string, content: FileContent): Result<void>;
  remove(path: string): void;
}

/** The node of this host: its agent, its state directory and its run directory. */
export interface LocalNode {
  /** Returns this host's member, unless it has left the cluster. It needs no agent. Code: `revoked`. */
  currentMember(): Promise<Result<StoredMember | undefined>>;
  /** Returns this host's member, even if it has left or was removed. Needs no agent. */
  lastMember(): Promise<Result<LocalMember | undefined>>;
  /** Returns the member if its database is corrupt or missing. Its cluster id is empty unless an agent has run since the boot. */
  damagedMember(): LocalMember | undefined;
  hasState(): boolean;
  hasRunSinceBoot(): boolean;
  /** The cluster of the last agent that ran since the boot. */
  lastCluster(): string | undefined;
  isRunning(): Promise<boolean>;
  /** The version of the running agent. Undefined if it does not answer. */
  agentVersion(): Promise<string | undefined>;
  /** The pools that the cluster was created with. The agent must be stopped. If the database is damaged, the run directory supplies them. */
  genesisPools(): Result<readonly Pool[]>;
  pools(): Promise<Result<readonly PoolReport[]>>;
  /** True if these `KEY=VALUE` settings would not change the pool. */
  hasPoolSettings(pool: string, settings: readonly string[]): Promise<Result<boolean>>;
  clusterId(): Promise<Result<string>>;
  /** The number of other members. Undefined if the agent does not answer. */
  peerCount(): Promise<number | undefined>;
  /** True if the running agent has an unencrypted tunnel, and another member an encrypted one. */
  mustEncrypt(): Promise<boolean>;
  /** Counts this node's durable allocations. Returns 0 if the agent does not answer. */
  durableCount(): Promise<number>;
  /** True if a leave would pass this node's durable addresses to another member. */
  keepsDurable(): Promise<boolean>;
  /** The names of the containers that have addresses. Needs no agent. */
  containers(): Promise<readonly string[]>;
  foundCluster(pools: readonly string[]): Promise<Result<unknown>>;
  join(token: string, terms: JoinTerms): Promise<Result<unknown>>;
  /** Has this member dial the addresses in a token. */
  reconnect(token: string): Promise<void>;
  /** Fails with `cannot-leave` if a leave would not finish. It needs the agent, and changes nothing. */
  checkLeave(): Promise<Result<unknown>>;
  /** Makes this node leave the cluster. Code: `alone` if the node knows no other member. */
  leave(durable: { readonly releaseDurable?: number }): Promise<Result<unknown>>;
  /** Returns when the agent answers, when its service has stopped, or after the timeout. */
  waitUntilRunning(): Promise<void>;
  /** Waits until the node can allocate. Codes: `timeout`, `agent-down`, and with `unlessStuck`, `forgotten` and `quarantined`. */
  waitUntilReady(options?: { readonly unlessStuck: boolean }): Promise<Result<unknown>>;
  /** Returns when the kernel has the agent's firewall rules and forwarding settings. Code: `install`. */
  waitForForwarding(): Promise<Result<unknown>>;
  /** This host's open ranges of a pool, in address order. */
  ranges(pool: string): readonly string[];
  /** Like `ranges`, but waits for the first one until the timeout. */
  waitForRanges(pool: string): Promise<readonly string[]>;
  /** The MTU for a new network, if the tunnel needs a smaller one than the runtimes choose. Code: `install`. */
  networkMtu(): Promise<Result<number | undefined>>;
  /** Removes the routes, tunnel and firewall rules of this cluster from the kernel. */
  removeRouting(cluster: Born['network']): Promise<unknown>;
  removeRunDirectory(): void;
  /** Removes the run directory, and moves the keys and the state into this directory. */
  archive(directory: string): Result<unknown>;
}

/** The standard program directories. They are always searched, because `su` and cron leave some out of PATH. */
const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Where the host's programs are looked for. */
export const searchPath: string = `${process.env['PATH'] ?? systemPath}:${systemPath}:/snap/bin`;

/** True if systemd runs and has the agent's unit, which the npm package lacks. */
export function hasService(host: Host): boolean {
  const unitRoots = ['/etc', '/usr/local/lib', '/usr/lib', '/lib'];
  return (
    host.exists('/run/systemd/system') &&
    unitRoots.some((root) => host.exists(`${root}/systemd/system/hedgerow.service`))
  );
}

/** Runs `systemctl`. Does nothing on a host without the service. */
export async function systemctl(host: Host, ...args: string[]): Promise<Result<unknown>> {
  return hasService(host) ? host.exec('systemctl', ...args) : ok(undefined);
}
