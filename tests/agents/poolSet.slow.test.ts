// An authority changes a pool on one node; plugins of all others follow, also where a node joins later or starts again.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import {
  createHome,
  createNode,
  hedgerowIpam,
  networkConfig,
  type TestNode,
} from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
let alder: TestNode;
let birch: TestNode;
beforeEach(async () => {
  cleanup = createCleanup();
  const home = createHome(cleanup);
  alder = await createNode(cleanup, home, 'alder');
  birch = await createNode(cleanup, home, 'birch');
});
afterEach(() => cleanup.run());

interface Listed {
  readonly gateway: string;
  readonly exclude: readonly string[];
  readonly kept: readonly { readonly address: string; readonly container: string }[];
}

it('a gateway and exclusions that are set on one node apply on the others', async () => {
  const token = await alder.init('default=10.76.0.0/22,block=28');
  await alder.start().untilReady();
  const set = await alder.cli(
    'pool',
    'set',
    'default',
    'gateway=10.76.3.254',
    'exclude-=10.76.0.1',
  );
  expect(set).toMatchObject({ code: 0, stdout: expect.stringContaining('was 10.76.0.1') });

  await birch.join(token);
  const agent = birch.start();
  await agent.untilReady();
  const poolOf = async (node: TestNode): Promise<Listed | undefined> =>
    (await node.json<readonly Listed[]>('pool', 'ls'))[0];
  await until('birch has heard of it', async () => {
    return (await poolOf(birch))?.gateway === '10.76.3.254';
  });
  const added = await birch.cni('ADD', 'c1');
  const address = addressOf(added);
  expect(added.answer?.ips?.[0]?.gateway).toBe('10.76.3.254');

  const plan = await alder.json<{ after: Listed }>('pool', 'set', 'default', `exclude=${address}`);
  expect(plan.after).toMatchObject({ exclude: [`${address}/32`], kept: [] });
  const kept = [expect.objectContaining({ address, container: 'c1' })];
  const isTold = async (): Promise<boolean> => (await poolOf(birch))?.exclude.length === 1;
  await until('birch excludes it', isTold);
  expect(await poolOf(birch)).toMatchObject({ exclude: [`${address}/32`], kept });
  expect((await birch.cni('CHECK', 'c1', { prevResult: added.answer })).ok).toBe(true);

  expect((await birch.cni('DEL', 'c1')).ok).toBe(true);
  const config = { ...networkConfig(birch.place.runDir), args: { cni: { ips: [address] } } };
  const again = () => callCni({ plugin: hedgerowIpam, verb: 'ADD', containerId: 'c2', config });
  const refused = {
    ok: false,
    answer: { code: 103, details: expect.stringContaining('excludes') },
  };
  expect(await again()).toMatchObject(refused);
  await agent.stop();
  await birch.start().untilReady();
  expect(await again()).toMatchObject(refused);
  expect(await poolOf(birch)).toMatchObject({ exclude: [`${address}/32`], kept: [] });
});
