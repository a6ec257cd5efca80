/** A machine for tests: network namespaces and a run directory in memory, with faults that can be switched on. */
import { must, ok, refuse } from '@hedgerow/core';
import { formatAddress, type Prefix, prefixOf } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/internal/book';
import {
  type Attachment,
  attach,
  createMemoryFiles,
  detach,
  type Files,
  listEntries,
  type MemoryFiles,
  openPlace,
  publishBlock,
  publishPool,
  type RunPlace,
  runPlace,
} from '@hedgerow/core/internal/claims';
import { createClaimLister } from './claimList.ts';
import { createCollector } from './collector.ts';
import type { LeakCollector, Namespaces } from './types.ts';

const pool = {
  name: 'default',
  prefix: '10.1.0.0/16',
  blockLength: 28,
  subnet: 'pool',
} as const;

/** A fake machine whose namespaces, containers and faults a test controls. */
export class TestMachine {
  nowMs = 1_000_000;
  readonly files: MemoryFiles = createMemoryFiles({ nowMs: () => this.nowMs });
  readonly place: RunPlace = runPlace('/run', 'b00701d0') as RunPlace;
  /** By path: the inode that is mounted there, or '' for a plain file. */
  readonly names: Map<string, string> = new Map();
  /** Inodes that processes are in. */
  readonly used: Set<string> = new Set();
  /** The addresses that are configured in containers. */
  readonly liveAddresses: Set<string> = new Set();
  /** The id of each directory of namespaces, by path. `/run/netns` exists from the start. */
  readonly directories: Map<string, string> = new Map([['/run/netns', '0:1']]);
  /** Why a directory, or /proc, cannot be read. */
  directoryError: string | undefined;
  procError: string | undefined;
  /** Why the addresses of some container cannot be read. */
  addressError: string | undefined;
  /** True: an ADD sees which namespace it is for, as the plugin does. */
  isSeenByAdd = false;
  /** Called before the leak collector's final check of a namespace's path. */
  beforeFinalCheck: () => void = () => {};
  #claims = 0;
  #inodes = 4_026_531_840;

  constructor() {
    this.files.mkdir('/run');
    openPlace(this.files, this.place);
    this.publishPool(0);
    publishBlock(this.files, this.place, pool.name, prefixOf('10.1.0.16/28'));
  }

  readonly namespaces: Namespaces = {
    directory: (path) => {
      const id = this.directories.get(path);
      if (this.directoryError !== undefined) return { problem: this.directoryError };
      if (id === undefined) return { problem: `${path} cannot be read (ENOENT)` };
      const names = [...this.names.keys()].filter((name) => name.startsWith(`${path}/`));
      return { id, names: new Set(names.map((name) => name.slice(path.length + 1))) };
    },
    inodeAt: (path) => this.names.get(path) || undefined,
    isAbsent: (path) => {
      this.beforeFinalCheck();
      return this.directoryError === undefined && !this.names.has(path);
    },
    inUse: async () =>
      this.procError === undefined
        ? new Set([...this.used, ...this.names.values()])
        : { problem: this.procError },
  };

  /** Creates a new leak collector, as a restart of the agent does. */
  collector(files: Files = this.files): LeakCollector {
    const { place, namespaces } = this;
    const addresses = async () =>
      this.addressError === undefined
        ? ok(new Map([...this.liveAddresses].map((text) => [text, ''])))
        : refuse('blind', this.addressError);
    const claims = createClaimLister(files, place);
    return createCollector({
      files,
      place,
      namespaces,
      claims,
      nowMs: () => this.nowMs,
      addresses,
    });
  }

  publishPool(restMs: number): void {
    publishPool(this.files, this.place, pool, restMs);
  }

  /** Starts containers c0, c1, ..., each in a namespace of its name. Returns the blocks that they use. */
  fill(count: number): readonly Prefix[] {
    const blocks = [prefixOf('10.1.0.16/28')];
    for (let at = 0; at < count; at += 1) {
      if (at > 0 && at % 16 === 0) {
        const block = prefixOf(`10.1.${(at + 16) >> 8}.${(at + 16) & 255}/28`);
        publishBlock(this.files, this.place, pool.name, block);
        blocks.push(block);
      }
      this.open(`/run/netns/c${at}`);
      this.add(`c${at}`, `/run/netns/c${at}`);
    }
    return blocks;
  }

  /** Makes a namespace under this name, as `ip netns add` does. */
  open(path: string): string {
    const inode = String(this.#inodes++);
    this.names.set(path, inode);
    return inode;
  }

  /** Runs an ADD and returns the address, or `held` if the ADD is refused because the container has one. */
  add(container: string, netns: string): string {
    return this.addFor({ network: 'pods', containerId: container, ifname: 'eth0' }, netns);
  }

  addFor(attachment: Attachment, netns: string): string {
    const held = attach(
      {
        files: this.isSeenByAdd ? this.#filesWithInodes() : this.files,
        place: this.place,
        attachment,
        netns,
        newAdd: () => (this.#claims++).toString(16).padStart(16, '0'),
        wallMs: () => this.nowMs,
        waitForSpace: () => false,
      },
      [{ pool: { ...bookPool(pool), restMs: 0 }, excluded: [] }],
    );
    if (!held.ok && held.error.code === 'held') return 'held';
    return must(held).map(({ address }) => formatAddress(address))[0] ?? '';
  }

  /** Wraps the fake file system so that `lstat` reports the device and inode of namespaces and their directories. */
  #filesWithInodes(): Files {
    const { files, names, directories } = this;
    const baseStat = { nlink: 1, mtimeMs: 0, mode: 0o444, uid: 0 };
    const lstat: Files['lstat'] = (path) => {
      const [inode, directory] = [names.get(path), directories.get(path)];
      if (inode) return { ...baseStat, kind: 'file', id: `4:${inode}` };
      return directory === undefined
        ? files.lstat(path)
        : { ...baseStat, kind: 'directory', id: directory };
    };
    return Object.assign(Object.create(files), { lstat });
  }

  del(container: string): void {
    detach(this.files, this.place, { network: 'pods', containerId: container, ifname: 'eth0' });
  }

  /** Lists the allocated addresses. */
  held(): readonly string[] {
    const entries = [...listEntries(this.files, this.place)];
    return entries.filter(({ claim }) => claim !== '').map(({ address }) => formatAddress(address));
  }

  advanceClock(ms: number): void {
    this.nowMs += ms;
  }
}
