// Kills an agent at each durable step: before a commit, after it, and after the messages that announce it. The agent is first the donor
// and then the requester of two grants, with a withdrawal. Afterwards every address has exactly one owner, the views agree, and grants
// still work.

import { readdirSync } from 'node:fs';
import type { Agent } from '@hedgerow/node-agent';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import {
  bundleCrashProgram,
  createPair,
  startCrashProcess,
} from '../support/crash/crashProcess.ts';
import {
  countOwners,
  type GrantPhase,
  grantPhase,
  readEstate,
} from '../support/crash/registers.ts';
import {
  allocateAndRelease,
  type CrashNode,
  committedPrefixes,
  fill,
  startNode,
} from '../support/crash/scenario.ts';
import { serializedView } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

/** Concurrent runs per test; a run mostly waits. */
const runsAtOnce = 8;
/** Allows for a busy machine. */
const patience = { timeout: 900_000 };

const cleanup = createCleanup();
let home = '';
beforeAll(async () => {
  home = createHome(cleanup);
  await bundleCrashProgram(home);
});
afterAll(() => cleanup.run());

interface Outcome {
  /** The number of commits, if the agent was not killed. */
  readonly commits: number | undefined;
  readonly phase: GrantPhase | undefined;
}

async function startIn(undo: Cleanup, node: CrashNode): Promise<Agent> {
  const agent = await startNode(node);
  undo.add(node.role, () => agent.stop());
  return agent;
}

async function killDonor(killAt: string): Promise<Outcome> {
  const undo = createCleanup();
  try {
    const { donor, asker } = await createPair(home, `donor ${killAt}`);
    const life = startCrashProcess(home, donor, killAt, undo);
    let agent: Agent | undefined;
    const playing = startIn(undo, asker).then(async (started) => {
      agent = started;
      await allocateAndRelease(started);
      return started;
    });
    await Promise.race([life.ended, playing]);
    life.child.stdin?.end();
    const commits = await life.ended;
    const outbox = readEstate(donor.options.stateDir).outbox.map(
      ({ record }) => record.body.prefix,
    );
    const phase = grantPhase(outbox, agent === undefined ? [] : held(agent));
    const revived = await startIn(undo, donor);
    await expectSound(donor, revived, asker, await playing);
    return { commits, phase };
  } finally {
    await undo.run();
  }
}

async function killAsker(killAt: string): Promise<Outcome> {
  const undo = createCleanup();
  try {
    const { donor, asker } = await createPair(home, `asker ${killAt}`);
    const agent = await startIn(undo, donor);
    const commits = await startCrashProcess(home, asker, killAt, undo).ended;
    const phase = phaseOfGrants(agent, asker);
    const revived = await startIn(undo, asker);
    await allocateAndRelease(revived);
    await expectSound(donor, agent, asker, revived);
    return { commits, phase };
  } finally {
    await undo.run();
  }
}

/** Undefined if so many grants are unacknowledged that the donor's status only counts them. */
function phaseOfGrants(donor: Agent, recipient: CrashNode): GrantPhase | undefined {
  const grants = donor.status().waiting.filter(({ code }) => code === 'acknowledgement');
  if (grants.some(({ cause }) => cause === 'several')) return undefined;
  const accepted = grants.length === 0 ? [] : readEstate(recipient.options.stateDir).holdings;
  return grantPhase(
    grants.map(({ args }) => String(args?.['prefix'])),
    accepted.map(({ prefix }) => prefix),
  );
}

function held(agent: Agent): readonly string[] {
  return agent.status().pools.flatMap(({ holdings }) => holdings.map(({ prefix }) => prefix));
}

async function expectSound(
  donor: CrashNode,
  first: Agent,
  requester: CrashNode,
  second: Agent,
): Promise<void> {
  // This exceeds the first two grants, so it needs a third.
  await fill(second, 34);
  await until('the cluster has settled', () => {
    const waiting = [first, second].flatMap((agent) => agent.status().waiting);
    if (waiting.length > 0) throw new Error(waiting.map(({ message }) => message).join('; '));
    return serializedView(first) === serializedView(second);
  });
  for (const agent of [first, second]) expect(agent.status().alarms).toEqual([]);
  expect(committedPrefixes(second).length).toBeGreaterThan(4);
  // A committed block opens only after a scan of the host.
  await until('the committed blocks are open', () => {
    const open = [donor, requester].map(openBlocks);
    expect(open).toEqual(
      [first, second].map((agent) => committedPrefixes(agent).map(directoryName).sort()),
    );
    return true;
  });
  await Promise.all([first.stop(), second.stop()]);
  const estates = [donor, requester].map(({ options }) => readEstate(options.stateDir));
  const owners = countOwners(estates, '10.81.0.0/26');
  expect([...owners].filter(([, count]) => count !== 1)).toEqual([]);
  expect(owners.size).toBe(64);
}

/** Directories that take new addresses. */
function openBlocks({ options }: CrashNode): readonly string[] {
  const found = readdirSync(options.runDir ?? '', { recursive: true, withFileTypes: true });
  return found
    .filter(({ parentPath }) => /\/(blocks|draining)$/.test(parentPath))
    .map(({ name }) => name)
    .sort();
}

function directoryName(prefix: string): string {
  return prefix.replace('/', '_');
}

/** Runs the agent once to count its commits, and then once for each kill point. */
async function killEverywhere(live: (killAt: string) => Promise<Outcome>): Promise<void> {
  const { commits = 0 } = await live('never 0');
  expect(commits).toBeGreaterThan(8);
  const steps = Array.from({ length: commits }, (_, at) => at + 1);
  const ways = steps.flatMap((n) => [`before ${n}`, `after ${n}`, `sent ${n}`]);
  const phases = new Map<GrantPhase, number>();
  let killed = 0;
  async function work(): Promise<void> {
    for (let way = ways.shift(); way !== undefined; way = ways.shift()) {
      const name = way;
      const { commits, phase } = await live(name).catch((error: Error) => {
        throw new Error(`killed ${name}: ${error.message}`, { cause: error });
      });
      if (commits === undefined) killed += 1;
      if (phase !== undefined) phases.set(phase, (phases.get(phase) ?? 0) + 1);
    }
  }
  // Wait for all runs even if one fails, so that nothing is left running.
  const works = await Promise.allSettled(Array.from({ length: runsAtOnce }, work));
  for (const each of works) if (each.status === 'rejected') throw each.reason;
  // A run may commit less often than the first one did, but most of them die where they should.
  expect(killed).toBeGreaterThan(2 * commits);
  // Which commit accepts a grant differs between runs, so one pass can miss that phase.
  for (let pass = 0; pass < 5 && phases.size < 3; pass += 1) {
    ways.push(...steps.map((n) => `after ${n}`));
    await work();
  }
  expect([...phases.keys()].sort()).toEqual([
    'accepted, not acknowledged',
    'granted, not accepted',
    'nothing under way',
  ]);
}

it.concurrent('every address keeps one owner if the donor is killed at any step', patience, () =>
  killEverywhere(killDonor),
);
it.concurrent(
  'every address keeps one owner if the requester is killed at any step',
  patience,
  () => killEverywhere(killAsker),
);
