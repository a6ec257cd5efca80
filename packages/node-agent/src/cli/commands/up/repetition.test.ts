// Kills `up` and `down` before each single change that they make, and so at and inside every step.
import { must, type Result } from '@hedgerow/core';
import { describe, expect, it } from 'vitest';
import { parsePools } from '../init.ts';
import { down, FakeHost, hostThatIsUp, hostWithScript, refusalOf, token, up } from './testHost.ts';

type Arrange = () => Promise<FakeHost>;
type Command = (host: FakeHost) => Promise<Result<unknown>>;

const bare: Arrange = async () => new FakeHost();

async function withNewPool(): Promise<FakeHost> {
  const host = await hostThatIsUp();
  host.state.pools = [...host.state.pools, ...must(parsePools(['six=fd00:9::/64']))];
  return host;
}

/** One host for each point at which the command can be killed. */
async function killedHosts(arrange: Arrange, command: Command): Promise<readonly FakeHost[]> {
  const hosts: FakeHost[] = [];
  for (;;) {
    const host = await arrange();
    host.changesLeft = hosts.length;
    const error = await command(host).then(() => undefined, String);
    if (error === undefined) break;
    expect(error).toBe('Error: killed');
    host.changesLeft = Number.POSITIVE_INFINITY;
    hosts.push(host);
  }
  expect(hosts.length).toBeGreaterThan(3);
  return hosts;
}

describe.each<[string, Arrange, Command]>([
  ['up that creates a cluster', bare, up],
  ['up that joins', bare, (host) => up(host, { token })],
  ['up with a new option', hostThatIsUp, (host) => up(host, { flags: { zone: 'b' } })],
  ['up after a new pool', withNewPool, up],
  ['up after an upgrade from 0.2.0', hostWithScript, up],
  ['down after an upgrade from 0.2.0', hostWithScript, down],
  ['down of a member', () => hostThatIsUp({ token }), down],
  ['down --force', () => hostThatIsUp({ token }), (host) => down(host, { force: true })],
  ['down of the last node', hostThatIsUp, down],
])('%s', (_name, arrange, command) => {
  it('changes nothing when repeated', async () => {
    const host = await arrange();
    must(await command(host));
    const before = structuredClone(host.state);
    must(await command(host));
    expect(host.state).toEqual(before);
  });

  it('reaches the same final state when it is killed at any step and run again', async () => {
    const whole = await arrange();
    must(await command(whole));
    for (const [at, host] of (await killedHosts(arrange, command)).entries()) {
      must(await command(host));
      expect(host.state, `killed after ${at} changes`).toEqual(whole.state);
    }
  });
});

it('down removes all that a killed up has created', async () => {
  const { files, networks, rules } = new FakeHost().state;
  for (const host of await killedHosts(bare, up)) {
    must(await down(host));
    expect(host.state.files).toEqual(files);
    expect(host.state).toMatchObject({ networks, rules, member: undefined, hasRouting: false });
  }
});

it.each(['systemctl stop', 'systemctl enable', 'docker network create', 'podman network create'])(
  'up reports a failure of %s, and completes afterwards',
  async (failing) => {
    const host = new FakeHost();
    host.failing = failing;
    expect(refusalOf(await up(host))).toContain(`install: ${failing}`);
    host.failing = undefined;
    must(await up(host));
    expect(host.state).toEqual((await hostThatIsUp()).state);
  },
);

it('without systemd, down of the last node completes when it is killed at any step and run again', async () => {
  const stopped: Arrange = async () => {
    const host = await hostThatIsUp();
    host.remove('/run/systemd/system');
    expect(refusalOf(await down(host))).toMatch(/^agent-runs/);
    host.state.agent = undefined;
    return host;
  };
  for (const host of await killedHosts(stopped, down)) {
    must(await down(host));
    expect(host.state.history).toEqual(['found', 'archive']);
  }
});
