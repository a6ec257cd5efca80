// A conditional release beside an agent of 0.4.0, which does not know the condition.

import { join } from 'node:path';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/client.ts';
import { startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const listen = '/ip4/127.0.0.1/tcp/0';

describe.skipIf(requires({ release: 'eb43d63f' }))('a conditional release', () => {
  const cleanup = createCleanup();
  let old: ReleaseBuild;
  beforeAll(async () => {
    old = await releaseBuild('eb43d63f');
  }, 900_000);
  afterEach(() => cleanup.run());

  it('frees nothing while 0.4.0 leads, and works after the upgrade', async () => {
    const home = createHome(cleanup);
    const placeOf = (name: string) => ({
      name,
      stateDir: join(home, name),
      runDir: join(home, `${name}.run`),
    });
    async function open(name: string, more: Partial<IpamOptions> = {}): Promise<Ipam> {
      const ipam = must(await openIpam({ ...placeOf(name), listen: [listen], ...more }));
      cleanup.add(name, ipam.close);
      return ipam;
    }
    const founder = await open('alder', { create: true, pools: ['vpn=10.216.0.0/24'] });
    const [{ revision: stale }] = must(await founder.allocate('lease', { value: 1 }));
    const renewed = must(await founder.update('lease', { value: 2 }));
    const [{ revision }] = renewed;
    await founder.close();

    const place = { ...placeOf('alder'), logFile: join(home, 'alder.log'), prefix: [] };
    const agent = startAgent(old.hedgerow, place, ['--listen', listen]);
    cleanup.add('the old agent', () => agent.kill());
    await until('0.4.0 leads', async () =>
      must(await callAgent(place.runDir, 'POST /v1/durable/find', {})),
    );
    const token = await mustRun(old.hedgerow, [
      'token',
      'create',
      '--state',
      place.stateDir,
      '--run',
      place.runDir,
    ]);
    const birch = await open('birch', { join: token.stdout.trim() });

    // The lookup may share the release's batch, which the old leader must not drop.
    const answers = await Promise.all([
      birch.release('lease', { ifRevision: stale }),
      birch.lookup('lease'),
    ]);
    expect(answers).toMatchObject([
      { error: { code: 'not-ready', cause: 'too-old' } },
      { value: renewed },
    ]);
    expect(
      await birch.agent.releaseDurable({ address: renewed[0].address, ifRevision: stale }),
    ).toMatchObject({ error: { code: 'too-old' } });

    await agent.kill();
    await open('alder', { api: true });
    await until('both decide', async () => must(await birch.lookup('lease')));
    expect(
      await callAgent(place.runDir, 'POST /v1/durable/release', {
        name: 'lease',
        ifRevision: stale,
      }),
    ).toMatchObject({ error: { code: 'wrong-revision' } });
    expect(must(await birch.release('lease', { ifRevision: revision }))).toEqual(renewed);
  });
});
