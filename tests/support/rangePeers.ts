// Real peers of `openRanges` on loopback, in the test's process.
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must, openRanges, type Ranges, type RangesOptions } from '@hedgerow/node-agent';
import { afterEach, beforeEach, vi } from 'vitest';
import { OwnRanges } from '../../packages/node-agent/src/ranges/ownRanges.ts';
import { createCleanup } from './cleanup.ts';
import { fastTuning } from './embedded.ts';
import { createHome } from './testNode.ts';
import { until } from './until.ts';

export const pods = 'pods=10.244.0.0/16,block=24';
export const pods6 = 'pods6=fd00:244::/112,block=120';
export const listen = ['/ip4/127.0.0.1/tcp/0'];
export const patiently = { waitMs: 120_000 };

export const own = (peer: Ranges) => must(peer.own()).map(({ cidr }) => cidr);
export const listed = (peer: Ranges) =>
  must(peer.list())
    .map(({ cidr }) => cidr)
    .sort();
export const refused = (code: string) => ({ ok: false, error: { code } });

/** Closes a peer, and waits until the witness has noticed. */
export async function stop(peer: Ranges, witness: Ranges) {
  await peer.close();
  await until(
    'the peer is disconnected',
    () => !must(witness.agent.aboutForget(peer.id)).isConnected,
  );
}

/** Each takes a backup of a running peer's state directory, and returns the function that restores it. */
export const backUp = {
  copy(stateDir: string) {
    cpSync(stateDir, `${stateDir}-backup`, { recursive: true });
    return () => {
      rmSync(stateDir, { recursive: true });
      cpSync(`${stateDir}-backup`, stateDir, { recursive: true });
    };
  },
  /** As with a reverted disk, the database keeps its inode, and no later marker tells the peer of the restore. */
  snapshot(stateDir: string) {
    const path = join(stateDir, 'hedgerow.db');
    const [database, log] = [readFileSync(path), readFileSync(`${path}-wal`)];
    return () => {
      writeFileSync(path, database);
      writeFileSync(`${path}-wal`, log);
      for (const marker of globSync(join(stateDir, 'marker.*'))) rmSync(marker);
    };
  },
};

/** Opens a peer, and also returns the object behind its handle. */
export async function withInternals(open: () => Promise<Ranges>) {
  const opened = vi.spyOn(OwnRanges, 'open');
  try {
    const peer = await open();
    return [peer, opened.mock.results.at(-1)?.value.value as OwnRanges] as const;
  } finally {
    opened.mockRestore();
  }
}

/** Gives each test of the file a directory of its own, and closes its peers afterwards. */
export function useRangePeers() {
  const cleanup = createCleanup();
  let home = '';
  const warnings: (Error & { code?: string })[] = [];
  const onWarning = (warning: Error) => warnings.push(warning);
  beforeEach(() => {
    home = createHome(cleanup);
    warnings.length = 0;
    process.on('warning', onWarning);
  });
  afterEach(() => {
    process.off('warning', onWarning);
    return cleanup.run();
  });
  const dirOf = (name: string) => join(home, name);

  async function tryOpen(name: string, more: Partial<RangesOptions> = {}) {
    // An empty block that is no range returns to the reserve at once.
    const tuning = { ...fastTuning, heartbeatMs: 1_000, withdrawAfterMs: 500 };
    const opened = await openRanges({ stateDir: dirOf(name), name, listen, tuning, ...more });
    if (opened.ok) cleanup.add(name, opened.value.close);
    return opened;
  }

  const open = async (name: string, more?: Partial<RangesOptions>) =>
    must(await tryOpen(name, more));
  return {
    dirOf,
    tryOpen,
    open,
    found: (...pools: string[]) => open('a', { create: true, pools }),
    add: async (name: string, sponsor: Ranges, more?: Partial<RangesOptions>) =>
      open(name, { join: must(await sponsor.invite()), ...more }),
    /** The messages of the process warnings with this code so far. */
    warned: (code: string) =>
      warnings.filter((each) => each.code === code).map(({ message }) => message),
  };
}
