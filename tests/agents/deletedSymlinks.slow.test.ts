// A cleaner of /run deletes every symlink in the run directory while containers run. Their addresses then look free, but must not be
// allocated again: not by the plugin alone, not with the agent, and not on another node.

import { afterEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const quick = ['--low-free', '1', '--high-free', '2', '--reserve-blocks', '0'];

const cleanup: Cleanup = createCleanup();
afterEach(() => cleanup.run());

/** Runs ADDs until one is refused. Returns the allocated addresses. */
async function useUp(node: TestNode, name: string): Promise<readonly string[]> {
  const given: string[] = [];
  for (let pod = 0; ; pod++) {
    const added = await node.cni('ADD', `${name}-${pod}`, { waitMs: 1_500 });
    if (added.ok) given.push(addressOf(added));
    else {
      expect(added.answer).toMatchObject({ code: 11 });
      return given;
    }
  }
}

function tidy({ place }: TestNode): Promise<unknown> {
  // A running agent makes and removes files there meanwhile.
  return mustRun('find', [place.runDir, '-ignore_readdir_race', '-type', 'l', '-delete']);
}

it.each(['runs', 'is down'])(
  'deleted claims cause no duplicate if the agent %s',
  async (agentIs) => {
    const home = createHome(cleanup);
    const [a, b] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'b')];
    const token = await a.init('default=10.83.0.0/27,block=30');
    let agent = a.start(...quick);
    await agent.untilReady();
    const live: string[] = [];
    for (const pod of ['1', '2', '3', '4']) live.push(addressOf(await a.cni('ADD', pod)));
    await b.join(token);
    const other = b.start(...quick);
    await other.untilReady();

    if (agentIs === 'is down') await agent.kill();
    await tidy(a);
    const refused = await a.cni('ADD', 'late', { waitMs: 0 });
    expect(refused).toMatchObject({ ok: false, answer: { code: 11 } });
    expect(refused.answer?.details).toContain('links were removed from the run directory');
    if (agentIs === 'is down') agent = a.start(...quick);
    const status = await until('the agent says so', async () => {
      const found = await agent.status();
      return found.alarms.some(({ code }) => code === 'wiped') && found;
    });
    expect(status.alarms.map(({ cause }) => cause)).toContain('entries');

    const elsewhere = await useUp(b, 'b');
    expect(elsewhere.length).toBeGreaterThan(0);
    expect(elsewhere.filter((address) => live.includes(address))).toEqual([]);
    // The node continues with its reserve, until that is used up.
    const later = await useUp(a, 'later');
    expect(later.filter((address) => [...live, ...elsewhere].includes(address))).toEqual([]);
  },
);
