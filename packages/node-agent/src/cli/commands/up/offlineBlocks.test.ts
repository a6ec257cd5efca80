// Which hosts get offline blocks from `up`.
import { must } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { defaultConfigFile, upConfigFile } from '../../config/paths.ts';
import { FakeHost, hostThatIsUp, hostWithScript, token, up } from './testHost.ts';

const auto = 'offline-blocks: auto';

it.each([{}, { token }, { flags: { forgetAfter: 'off' } }])(
  'up turns on pinned offline blocks with %j',
  async (request) => {
    expect((await hostThatIsUp(request)).read(upConfigFile)).toContain(`${auto}\npin-blocks: on`);
  },
);

it.each([{ forgetAfter: '2h' }, { offlineBlocks: '0' }, { holdDown: '0s' }])(
  'up does not turn on offline blocks with %j',
  async (flags) => {
    expect((await hostThatIsUp({ flags })).read(upConfigFile)).not.toContain(auto);
  },
);

it('up does not turn on offline blocks on an existing host, or if config.yaml has forget-after', async () => {
  const [configured, manual] = [new FakeHost(), new FakeHost()];
  configured.write(defaultConfigFile, 'forget-after: 2h');
  must(await manual.node.foundCluster(['default=10.9.0.0/16']));
  manual.startAgent();
  for (const host of [configured, manual, await hostWithScript()]) {
    must(await up(host));
    expect(host.read(upConfigFile)).not.toContain(auto);
  }
});
