// What must hold for every caller of the plugin: containers get working addresses from Hedgerow and release them, with
// or without the agent.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import type { RunResult } from '../support/run.ts';
import { simulateHours } from '../support/simulateHours.ts';
import { until } from '../support/until.ts';
import {
  type CallerSetup,
  commonBinaries,
  createCallerSetup,
  type ListedAddress,
  listAllocations,
} from './callerSetup.ts';

/** A container runtime, or another program that starts containers and calls CNI plugins for them. */
export interface Caller {
  /** Starts a container of the setting's file system that does nothing, on the caller's network. */
  start(name: string): Promise<void>;
  /** Runs a busybox command in a container. */
  exec(name: string, command: readonly string[]): Promise<RunResult>;
  /** Ends a container and removes whatever the runtime kept of it. Rejects when the runtime complains. */
  remove(name: string): Promise<void>;
}

/** How a caller is set up and what is expected of it. */
export interface CallerCase {
  /** Programs beside those that all callers need. */
  readonly binaries: readonly string[];
  /** Pools that each container gets an address of. */
  readonly pools: readonly string[];
  create(setting: CallerSetup, cleanup: Cleanup): Promise<Caller>;
}

/** A caller with its setting, the same for all its tests. */
export interface CallerFixture {
  readonly setting: CallerSetup;
  readonly caller: Caller;
}

/** The tests that every caller passes, then those of its own. */
export function describeCaller(
  name: string,
  { binaries, pools, create }: CallerCase,
  extraTests: (fixture: () => CallerFixture) => void = () => {},
): void {
  const needs = { root: true, netns: true, binaries: [...commonBinaries, ...binaries] };
  describe.skipIf(requires(needs))(name, () => {
    let cleanup: Cleanup;
    let fixture: CallerFixture;
    beforeAll(async () => {
      cleanup = createCleanup();
      const setting = await createCallerSetup(cleanup);
      fixture = { setting, caller: await create(setting, cleanup) };
    });
    afterAll(() => cleanup.run());

    it('connects containers with addresses from the pools, and releases them on removal', async () => {
      const { setting, caller } = fixture;
      const [one, two] = [uniqueName('one'), uniqueName('two')];
      await caller.start(one);
      await caller.start(two);
      const allocations = await listAllocations(setting);
      expect(poolsOf(allocations)).toEqual([...pools, ...pools].sort());
      expect(allocations.map(addressOf).sort()).toEqual(await addressesIn(caller, one, two));
      await expectMutualPing(caller, one, two);
      await caller.remove(one);
      expect((await listAllocations(setting)).map(addressOf).sort()).toEqual(
        await addressesIn(caller, two),
      );
      await caller.remove(two);
      await expectNoAllocations(setting);
    });

    it('starts containers while the agent is dead, until half of the hold-down has passed', async () => {
      const { setting, caller } = fixture;
      const { runDir } = setting.node.place;
      const [early, late, last] = [uniqueName('early'), uniqueName('late'), uniqueName('last')];
      await caller.start(early);
      await setting.agent.kill();
      simulateHours(1, runDir);
      await caller.start(late);
      await expectMutualPing(caller, early, late);
      // After half of the hold-down, other nodes may soon reuse the blocks.
      simulateHours(12, runDir);
      await expect(caller.start(uniqueName('none'))).rejects.toThrow(
        /has sent no heartbeat for \d{5} s/,
      );
      await caller.remove(early);
      await restartAgent(setting);
      await caller.start(last);
      await expectMutualPing(caller, last, late);
      const allocations = await listAllocations(setting);
      expect(poolsOf(allocations)).toEqual([...pools, ...pools].sort());
      expect(allocations.map(addressOf).sort()).toEqual(await addressesIn(caller, late, last));
      await caller.remove(late);
      await caller.remove(last);
      await expectNoAllocations(setting);
    });

    extraTests(() => fixture);
  });
}

/** Resolves when its agent, which was killed, is ready again. */
export async function restartAgent(setting: CallerSetup): Promise<void> {
  setting.agent = setting.node.start();
  const { alarms } = await setting.agent.untilReady();
  expect(alarms).toEqual([]);
}

/** Links that are neither an address nor a record of one: hints, counters, marks, and the agent's trials of the file system. */
const bookkeepingLinks =
  /\/(cursor|notes|heartbeat|previous\/[^/]+|attachments\/_[^/]+|marks\/[^/]+|trial\/\d+|resting\/[^/]+\.of)$/;

/** Neither an address nor a record of one: those are symbolic links. */
export async function expectNoAllocations(setting: CallerSetup): Promise<void> {
  expect(await listAllocations(setting)).toEqual([]);
  const entries = readdirSync(setting.node.place.runDir, { recursive: true, withFileTypes: true });
  const links = entries
    .filter((entry) => entry.isSymbolicLink())
    .map(({ parentPath, name }) => join(parentPath, name));
  expect(links.filter((path) => !bookkeepingLinks.test(path))).toEqual([]);
}

function poolsOf(allocations: readonly ListedAddress[]): readonly string[] {
  return allocations.map(({ pool }) => pool).sort();
}

function addressOf({ address }: ListedAddress): string {
  return address;
}

/** Expects each container to reach every address of the other. Neighbour discovery may lose the first packet. */
async function expectMutualPing(caller: Caller, one: string, two: string): Promise<void> {
  for (const [from, to] of [
    [one, two],
    [two, one],
  ] as const) {
    for (const address of await addressesIn(caller, to)) {
      await until(`${from} pings ${address} of ${to}`, async () => {
        const ping = ['ping', '-c', '1', '-W', '1', address];
        const { code, stdout, stderr } = await caller.exec(from, ping);
        if (code !== 0) throw new Error(`${stdout}${stderr}`);
        return true;
      });
    }
  }
}

/** Returns the sorted addresses on eth0 of these containers, without those that the kernel generated. */
async function addressesIn(
  caller: Caller,
  ...names: readonly string[]
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const name of names) {
    const output = await until(`${name} shows its addresses`, async () => {
      // A runtime under load may lose what a short command printed.
      const list = ['ip', '-o', 'address', 'show', 'dev', 'eth0'];
      const { code, stdout, stderr } = await caller.exec(name, list);
      if (code !== 0) throw new Error(`${stdout}${stderr}`);
      return stdout.includes('scope global') && stdout;
    });
    const global = output.matchAll(/inet6? ([\da-f.:]+)\/.*scope global/g);
    found.push(...[...global].map((match) => match[1] ?? ''));
  }
  return found.sort();
}

let nameCount = 0;

/** A name that no container had yet: what one test left must not disturb the next. */
export function uniqueName(name: string): string {
  nameCount += 1;
  return `${name}-${nameCount}`;
}
