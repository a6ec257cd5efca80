// Replicas on loopback that all have the same options, apart from their state directories.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import type { createCleanup } from './cleanup.ts';
import { freePort } from './freePort.ts';
import { createHome } from './testNode.ts';
import { until } from './until.ts';

export const secret = 'a secret of at least 32 characters';

/** Five entries, of which the replicas list the first three by default. A replica is known by the number of its volume. */
export async function createSite(cleanup: ReturnType<typeof createCleanup>) {
  const home = createHome(cleanup);
  const ports = await Promise.all(Array.from({ length: 5 }, freePort));
  const entries = ports.map((port) => `localhost:${port}`).sort();
  const volume = (at: number) => join(home, `${at}`);

  /** Begins to open a replica. `stop` aborts or closes it. */
  function begin(at: number, overrides: Partial<IpamOptions> = {}) {
    const stopController = new AbortController();
    const lines: string[] = [];
    const recordLine = (_: object, line: string) => void lines.push(line);
    const result = openIpam({
      stateDir: volume(at),
      pools: ['vpn=10.218.0.0/24'],
      replicas: entries.slice(0, 3),
      secret,
      tuning: { heartbeatMs: 1_000 },
      signal: stopController.signal,
      log: { debug() {}, info: recordLine, warn: recordLine, error: recordLine },
      ...overrides,
    });
    async function stop() {
      stopController.abort();
      const opened = await result;
      if (opened.ok) await opened.value.close();
    }
    cleanup.add(`replica ${at}`, stop);
    const says = (text: string) =>
      until(`replica ${at} says "${text}"`, () => lines.some((line) => line.includes(text)));
    return { result, stop, says };
  }

  const open = async (at: number, overrides?: Partial<IpamOptions>) =>
    must(await begin(at, overrides).result);
  return {
    entries,
    volume,
    begin,
    open,
    openThree: () => Promise.all([open(0), open(1), open(2)]),
    wipe: (at: number) => rmSync(volume(at), { recursive: true }),
  };
}

/** Waits until exactly these replicas are the members and the voters, as each of them sees it. */
export async function untilMembersAre(...replicas: readonly Ipam[]): Promise<void> {
  const text = (ids: readonly string[] = []) => ids.toSorted().join();
  const wanted = text(replicas.map(({ id }) => id));
  await until(`only ${replicas.length} replicas remain`, () =>
    replicas.every(({ agent }) => {
      const members = agent.members().flatMap(({ member, isGone }) => (isGone ? [] : member));
      return text(members) === wanted && text(agent.status().sharedNames?.voters) === wanted;
    }),
  );
}
