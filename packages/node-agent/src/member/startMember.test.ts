import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { startAgent } from '../entries/startAgent.ts';
import { initCluster } from './setup/initCluster.ts';
import { openState } from './store/index.ts';

let home = '';
const running: Agent[] = [];
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'hg-agent-'));
  const pools = [
    { name: 'default', prefix: '10.244.0.0/20', blockLength: 26, subnet: 'pool' as const },
  ];
  mkdirSync(join(home, 'run'));
  must(initCluster({ stateDir: join(home, 'state'), cluster: 'one', pools }));
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((agent) => agent.stop()));
  rmSync(home, { recursive: true, force: true });
});

const machine = { machine: 'a'.repeat(31) + 1 };

async function started(options: Partial<AgentOptions> = {}): Promise<Agent> {
  const places = { stateDir: join(home, 'state'), runDir: join(home, 'run') };
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const agent = must(await startAgent({ ...places, listen, name: 'alder', machine, ...options }));
  running.push(agent);
  return agent;
}

async function stopped(agent: Agent): Promise<void> {
  running.splice(running.indexOf(agent), 1);
  await agent.stop();
}

/** Reads a note from the stopped agent's store. */
function noteOf(name: string): string | undefined {
  const { store } = must(openState(join(home, 'state')));
  const note = must(store.note(name));
  store.close();
  return note;
}

describe('an agent', () => {
  it('is its own quorum while it is the only member, and refuses to leave or to forget', async () => {
    const agent = await started();
    expect(agent.status().guardians).toEqual({
      epoch: 1,
      members: [],
      quorum: 1,
      reachable: 1,
      connections: [],
    });
    expect(agent.leave()).toMatchObject({ error: { code: 'alone' } });
    expect(agent.leaving()).toEqual({ state: 'no', waiting: [] });
    expect(agent.aboutForget('alder')).toMatchObject({ error: { code: 'self' } });
    expect(agent.forget('birch')).toMatchObject({ error: { code: 'unknown-member' } });
  });

  it('stores the boot nonce of each start, and the machine id', async () => {
    await stopped(await started());
    const first = noteOf('boot nonces');
    expect(first).toMatch(/^[0-9a-f]{32}$/);
    await stopped(await started());
    const second = noteOf('boot nonces');
    expect(second).toMatch(/^[0-9a-f]{32} [0-9a-f]{32}$/);
    expect(second?.startsWith(`${first} `)).toBe(true);
    expect(noteOf('machine id')).toBe(machine.machine);
  });

  it('is in quarantine on another machine until it is adopted there', async () => {
    await stopped(await started());
    const moved = { machine: 'b'.repeat(31) + 2 };
    const suspect = await started({ machine: moved });
    expect(suspect.status()).toMatchObject({
      state: 'quarantined',
      alarms: [{ code: 'clone', message: expect.stringContaining('`adopt`') }],
    });
    expect(suspect.leave()).toMatchObject({ ok: false });
    expect(await suspect.allocate({ pool: 'default', attachment: 'c2', waitMs: 0 })).toMatchObject({
      error: { code: 'no-space', message: expect.stringContaining('`adopt`') },
    });
    await stopped(suspect);
    const adopted = await started({ machine: moved, adopt: true });
    expect(adopted.status().alarms).toEqual([]);
    await stopped(adopted);
    expect((await started({ machine: moved })).status().state).not.toBe('quarantined');
  });

  it('has written the reason for its quarantine to agent.json by the time that it reports that state', async () => {
    await stopped(await started());
    const suspect = await started({ machine: { machine: 'b'.repeat(31) + 2 } });
    expect(suspect.status().state).toBe('quarantined');
    const told = JSON.parse(readFileSync(join(home, 'run/agent.json'), 'utf8'));
    const reason = expect.stringContaining('`adopt`');
    expect(told).toMatchObject({ ready: false, pools: { default: { reason } } });
  });

  it('in quarantine says in its alarm how many addresses are still in use, until they are released', async () => {
    const before = await started();
    await before.allocate({ pool: 'default', attachment: 'c1' });
    await stopped(before);
    const suspect = await started({ machine: { machine: 'b'.repeat(31) + 2 } });
    const [alarm] = suspect.status().alarms;
    expect(alarm?.message).toContain('1 address is still in use here (in 1 block)');
    must(suspect.release({ attachment: 'c1' }));
    await vi.waitFor(
      () => expect(suspect.status().alarms[0]?.message).not.toContain('still in use'),
      30_000,
    );
  });

  it('emits the alarms and state of its start late enough for a listener to subscribe', async () => {
    await stopped(await started());
    const suspect = await started({ machine: { machine: 'b'.repeat(31) + 2 } });
    const heard: string[] = [];
    suspect.on('alarm', ({ code }) => heard.push(code));
    suspect.on('state', (state) => heard.push(state));
    await vi.waitFor(() => expect(heard.sort()).toEqual(['clone', 'quarantined']), 30_000);
  });

  it('lets a caller wait until it is ready, and refuses pending and new calls once it is stopped', async () => {
    const agent = await started();
    expect(await agent.untilReady({ signal: AbortSignal.abort() })).toMatchObject({
      error: { code: 'aborted' },
    });
    expect(await agent.untilReady()).toMatchObject({ ok: true });
    const ends = agent.allocate({ pool: 'default', attachment: 'x', requested: ['10.244.0.1'] });
    expect(await ends).toMatchObject({ error: { code: 'reserved' } });
    const waits = agent.allocate({
      pool: 'default',
      attachment: 'x',
      exclude: ['10.244.0.0/20'],
      waitMs: 600_000,
    });
    running.splice(running.indexOf(agent), 1);
    await agent[Symbol.asyncDispose]();
    const refused = { ok: false, error: { code: 'stopped', message: expect.anything() } };
    expect(await waits).toEqual(refused);
    expect(agent.status().state).toBe('stopped');
    expect(await agent.allocate({ pool: 'default', attachment: 'y' })).toEqual(refused);
    expect(await agent.untilReady()).toEqual(refused);
    expect(await agent.acceptLoss()).toEqual(refused);
    expect([agent.createToken(), agent.leave()]).toEqual([refused, refused]);
  });

  it('refuses options of the wrong type, and leaves its store unlocked', async () => {
    const places = { stateDir: join(home, 'state'), runDir: join(home, 'run') };
    const refused = await startAgent({ ...places, listen: [4710 as unknown as string] });
    const message = '`listen[0]` must be a string, not 4710';
    expect(refused).toEqual({ ok: false, error: { code: 'bad-option', message } });
    must(openState(places.stateDir)).store.close();
  });

  it('refuses paths that depend on the working directory', async () => {
    const refused = { error: { code: 'relative-path' } };
    expect(await startAgent({ stateDir: 'state' })).toMatchObject(refused);
    expect(await startAgent({ stateDir: join(home, 'state'), runDir: 'run' })).toMatchObject(
      refused,
    );
    expect(initCluster({ stateDir: 'state', cluster: 'a', pools: [] })).toMatchObject(refused);
  });

  it('refuses to start after it has left, closes its blocks, and tells plugins why', async () => {
    const before = await started();
    await before.allocate({ pool: 'default', attachment: 'c1' });
    await stopped(before);
    const { store } = must(openState(join(home, 'state')));
    must(store.putNotes({ left: 'yes' }));
    store.close();
    const places = { stateDir: join(home, 'state'), runDir: join(home, 'run') };
    const refused = await startAgent({ ...places, listen: [] });
    expect(refused).toMatchObject({
      error: { code: 'left', message: expect.stringMatching(/rejoin TOKEN.*1 address is still/) },
    });
    const [boot] = readdirSync(join(home, 'run')).filter((name) => name !== 'agent.json');
    const blocks = join(home, 'run', boot as string, 'pools/default');
    expect(readdirSync(join(blocks, 'blocks'))).toEqual([]);
    expect(readdirSync(join(blocks, 'draining'))).toHaveLength(1);
    const told = JSON.parse(readFileSync(join(home, 'run/agent.json'), 'utf8'));
    const why = expect.stringContaining('has left its cluster');
    expect(told).toMatchObject({
      ready: false,
      reasons: [why],
      pools: { default: { reason: why } },
    });
    must(openState(join(home, 'state'))).store.close();
  });
});
