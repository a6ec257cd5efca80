// An agent that is embedded in another program honours its options.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { initCluster, joinCluster } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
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

it('the library warns once of each unknown option that a call ignores', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  cleanup.add('spy', () => warn.mockRestore());
  const typo: object = { typo: 1 };
  const home = createHome(cleanup);
  const options = { ...quickOptions(home, 'a'), tuning: typo, ...typo };
  const { stateDir } = options;
  must(initCluster({ stateDir, cluster: 'test', pools: ['default=10.83.0.0/24'], ...typo }));
  const agent = await start(cleanup, options);
  must(await agent.untilReady(typo));
  must(await agent.untilReady(typo));
  must(await agent.allocate({ pool: 'default', attachment: 'pod', ...typo }));
  must(agent.release({ attachment: 'pod', ...typo }));
  must(
    await joinCluster({ stateDir: join(home, 'b'), token: must(agent.createToken(typo)), ...typo }),
  );
  expect(warn.mock.calls.map(([text]) => String(text).split(' has no option "typo"')[0])).toEqual([
    'initCluster',
    'createAgent',
    '`tuning`',
    'untilReady',
    'allocate',
    'release',
    'createToken',
    'joinCluster',
  ]);
});
