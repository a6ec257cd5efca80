// An agent that is embedded in another program honours its options.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { createAgent, initCluster, joinCluster } from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterEach, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { foundAndStart, quickOptions, start } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('an embedded agent applies its cooldown option to plugins and to the withdrawal of blocks', async () => {
  const bootId = '01234567-89ab-cdef-0123-456789abcdef';
  const options = { ...quickOptions(createHome(cleanup), 'a'), restMs: 1, bootId };
  const tuning = { ...options.tuning, highFree: 4, withdrawAfterMs: 1 };
  const agent = await foundAndStart(
    cleanup,
    { ...options, tuning },
    'default=10.83.0.0/27,block=29',
  );
  const file = join(options.runDir ?? '', bootId, 'pools', 'default', 'pool.json');
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ restMs: 1 });
  const pods = Array.from({ length: 10 }, (_, at) => `pod-${at}`);
  for (const attachment of pods) must(await agent.allocate({ pool: 'default', attachment }));
  for (const attachment of pods) must(agent.release({ attachment }));
  await until('the second block has left, without the default rest', () => {
    const holdings = agent.status().pools.flatMap((pool) => pool.holdings);
    return holdings.filter(({ use }) => use === 'committed').length === 1;
  });
});

it('an embedded agent serves the local API and metrics until it stops, and cleans up if its port is taken', async () => {
  const home = createHome(cleanup);
  const servers = { api: true, http: `127.0.0.1:${await freePort()}` };
  const agent = await foundAndStart(
    cleanup,
    { ...quickOptions(home, 'a'), ...servers },
    'default=10.83.0.0/24',
  );
  await new Promise<void>((resolve) => agent.on('ready', resolve));
  expect(must(await callAgent(join(home, 'a/run'), 'GET /v1/status')).member).toBe(agent.member);
  expect(await (await fetch(`http://${servers.http}/metrics`)).text()).toContain('hedgerow_');

  const second = { ...quickOptions(home, 'b'), ...servers };
  await expect(foundAndStart(cleanup, second, 'default=10.84.0.0/24')).rejects.toThrow(/^http: /);
  await agent.stop();
  for (const name of ['a', 'b']) expect(existsSync(join(home, name, 'run/api.sock'))).toBe(false);
  await start(cleanup, second);
});

it('every call of the library refuses an unknown option', async () => {
  const typo: object = { typo: 1 };
  const options = quickOptions(createHome(cleanup), 'a');
  const { stateDir, runDir = '' } = options;
  const init = { stateDir, cluster: 'test', pools: ['default=10.83.0.0/24'] };
  const results: unknown[] = [initCluster({ ...init, ...typo })];
  must(initCluster(init));
  results.push(await createAgent({ ...options, ...typo }));
  results.push(await createAgent({ ...options, tuning: typo }));
  const agent = await start(cleanup, options);
  const allocator = must(openAllocator({ network: 'net', runDir }));
  results.push(
    await agent.untilReady(typo),
    await agent.allocate({ pool: 'default', attachment: 'pod', ...typo }),
    agent.release({ attachment: 'pod', ...typo }),
    agent.createToken(typo),
    agent.orderDrains({ draining: [], deleted: [], ...typo }),
    agent.forget('b', { unsafe: { orders: [], ...typo } }),
    await agent.migrate({ pool: 'default', step: 'begin', ...typo }),
    await joinCluster({ stateDir: `${stateDir}-b`, token: must(agent.createToken()), ...typo }),
    openAllocator({ network: 'net', ...typo }),
    await allocator.allocate({ pools: ['default'], attachment: 'pod', ...typo }),
    allocator.release({ attachment: 'pod', ...typo }),
  );
  const error = { code: 'bad-option', message: expect.stringContaining('no option "typo"') };
  expect(results).toMatchObject(results.map(() => ({ error })));
});
