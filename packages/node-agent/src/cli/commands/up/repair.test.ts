// `up` and `down` on a host that has lost its state, or whose agent is stopped.
import { must, ok, refuse } from '@hedgerow/core';
import { describe, expect, it, vi } from 'vitest';
import { watchAgent } from './agentWatch.ts';
import {
  down,
  downPlan,
  FakeHost,
  hostThatIsUp,
  refusalOf,
  token,
  up,
  upPlan,
} from './testHost.ts';

async function withoutState(): Promise<FakeHost> {
  const host = await hostThatIsUp({ token });
  Object.assign(host.state, { member: undefined, agent: undefined });
  return host;
}

async function restored(): Promise<FakeHost> {
  const host = await withoutState();
  host.state.hasRouting = false;
  host.state.routes = [{ dst: '10.50.0.0/16', dev: 'hedgerow0' }];
  return host;
}

async function withOnlyFiles(): Promise<FakeHost> {
  const host = new FakeHost();
  host.state.files = (await restored()).state.files;
  return host;
}

async function withOnlyNetworks(): Promise<FakeHost> {
  const host = await restored();
  host.state.files = new FakeHost().state.files;
  return host;
}

describe.each([
  ['that has not rebooted', withoutState],
  ['that was restored', restored],
  ['that has only the files of up', withOnlyFiles],
  ['that has only its networks', withOnlyNetworks],
])('after losing its state directory, a host %s', (_name, arrange) => {
  it.each([[[]], [['default=10.9.0.0/16']]])(
    'founds no cluster with the pools %j',
    async (pools) => {
      expect(refusalOf(await upPlan(await arrange(), { pools }))).toMatch(/^state-lost.*up TOKEN/s);
    },
  );

  it('joins with a token', async () => {
    const host = await arrange();
    expect(await up(host, { token })).toEqual(ok('done'));
    expect(host.state.networks.docker).toHaveLength(1);
  });

  it('completes up after an explicit init', async () => {
    const host = await arrange();
    must(await host.node.foundCluster(['default=10.50.0.0/16']));
    expect(await up(host)).toEqual(ok('done'));
  });

  it('can found a new cluster after down', async () => {
    const host = await arrange();
    must(await down(host));
    expect(host.state.hasRouting).toBe(false);
    must(await up(host));
    expect(host.state.history.at(-1)).toBe('found');
  });
});

it('up on a host that lost its state directory still refuses a pool that overlaps another network', async () => {
  const host = await restored();
  host.state.routes.push({ dst: '10.50.1.0/24', dev: 'eth1' });
  expect(refusalOf(await up(host, { token }))).toMatch(/^in-use.*eth1/);
});

it.each(['10.60.0.0/16', '10.48.0.0/12'])(
  'up refuses an existing Docker network whose pool has changed to %s',
  async (cidr) => {
    const host = await restored();
    must(await host.node.foundCluster([`default=${cidr}`]));
    expect(refusalOf(await up(host))).toContain('"docker network rm hedgerow"');
  },
);

it('a container network that down left behind does not prevent up from founding a new cluster', async () => {
  const host = await withOnlyNetworks();
  host.write('/var/lib/hedgerow/down-12345678', '');
  expect((await upPlan(host)).ok).toBe(true);
});

it('up and down plan without querying a stopped agent', async () => {
  const host = await hostThatIsUp();
  host.state.agent = undefined;
  const pools = vi.spyOn(host.node, 'pools');
  must(await upPlan(host));
  must(await downPlan(host));
  expect(pools).not.toHaveBeenCalled();
});

describe('a wait for the agent', () => {
  /** Polls every 5 s, while systemd reports these states. */
  async function watch(...states: string[]): Promise<{ last: string; told: string[] }> {
    const host = new FakeHost();
    let nowMs = 0;
    const onWait = watchAgent(host, () => nowMs);
    let last = '';
    for (const state of states) {
      nowMs += 5_000;
      host.exec = async (program) => ok(program === 'systemctl' ? state : 'port 4710 is in use');
      last = refusalOf(await onWait(refuse('agent-down', '').error));
    }
    return { last, told: host.err };
  }

  it('prints one waiting message, and tolerates one restart of the agent', async () => {
    expect(await watch('NRestarts=3', 'NRestarts=4', 'ActiveState=inactive\nJob=7')).toEqual({
      last: 'no refusal',
      told: ['waiting: the agent does not answer yet'],
    });
  });

  it.each([[['ActiveState=failed\nJob=']], [['NRestarts=0', 'NRestarts=2']]])(
    'ends with the last message of the agent after %j',
    async (states) => {
      expect((await watch(...states)).last).toMatch(/^agent-down.*port 4710 is in use/);
    },
  );
});
