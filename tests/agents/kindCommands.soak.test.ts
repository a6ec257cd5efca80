// What the command line says about a peer and a replica, which have no containers and no service.
import { must, openIpam } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { fastTuning } from '../support/embedded.ts';
import { listen, pods, stop, useRangePeers } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { dirOf, open, add } = useRangePeers();
const hostWording = /[cC]ontainers? can(not)? start|hedgerow (up|agent|install)|systemctl|sysctl/;

async function hedgerow(...args: string[]) {
  const env = { HEDGEROW_STATE: dirOf('a'), HEDGEROW_RUN: dirOf('run') };
  const { code, out, err } = await runCommand(args, env);
  const text = `${out}\n${err}`;
  expect(text.split('recovery steps\n  1.')[0]).not.toMatch(hostWording);
  return { code, text };
}

const failure = (text: string | RegExp) => ({ code: 1, text: expect.stringMatching(text) });

async function expectOneCauseWhenStopped(opener: string) {
  const cause = `The program that uses ${opener} is not running`;
  expect(await hedgerow('status')).toEqual(failure(cause));
  expect(await hedgerow('doctor')).toEqual(failure(`^1 problem\n.*${cause}`));
}

it('commands describe a peer that runs, is isolated and is stopped', async () => {
  const pools = [pods, 'six=fd00:244::/48,block=64'];
  const a = await open('a', { create: true, pools, api: true, runDir: dirOf('run') });
  const b = await add('b', a);
  must(await a.allocate('web'));
  const { text: status } = await hedgerow('status');
  expect(status).toContain('1 of 2^53 or more in use');
  expect(status).not.toMatch(/90071992547/);
  expect((await hedgerow('addr', 'ls')).text).toMatch(/^ *ADDRESS +NAME +POOL +BLOCK\n.* web /);
  expect(await hedgerow('names')).toEqual(failure('does not apply'));

  await stop(b, a);
  await until('a is isolated', () => a.agent.status().state === 'isolated');
  expect((await hedgerow('status')).text).toContain('isolated');
  expect((await hedgerow('doctor')).text).toMatch(/b at .* is unreachable/);
  await a.close();
  await expectOneCauseWhenStopped('openRanges');
}, 120_000);

it('commands advise remove() for a peer that is off, and call none forgotten that has left', async () => {
  const a = await open('a', { create: true, pools: [pods], api: true, runDir: dirOf('run') });
  const [leaver, off] = [await add('leaver', a), await add('off', a)];
  await add('c', a);
  await add('d', a);
  must(await leaver.leave());
  await until('a knows of the leave', () => must(a.agent.aboutForget(leaver.id)).isGone);
  expect((await hedgerow('status')).text).toMatch(/leaver +left or removed, but still open/);
  await leaver.close();

  await stop(off, a);
  for (const command of ['status', 'doctor']) {
    const text = await until(`${command} advises a removal`, async () => {
      const result = await hedgerow(command);
      return result.text.includes("call remove('off')") && result.text;
    });
    expect(text).not.toMatch(/hedgerow forget|containers/);
  }
  const { text } = await hedgerow('doctor', '--state', dirOf('elsewhere'));
  expect(text).toContain('name it with --state');
  await until('the advice works', async () => (await a.remove('off')).ok);
});

it('commands describe a replica that runs, has no quorum and is stopped', async () => {
  const optionsOf = (name: string) => ({ stateDir: dirOf(name), name, listen, tuning: fastTuning });
  const pools = ['vpn=10.213.0.0/20', 'lab=10.214.0.0/20'];
  const a = must(
    await openIpam({ ...optionsOf('a'), create: true, pools, api: true, runDir: dirOf('run') }),
  );
  const replicas = [a];
  try {
    for (const name of ['b', 'c'])
      replicas.push(must(await openIpam({ ...optionsOf(name), join: must(await a.invite()) })));
    for (const args of [['map'], ['map', '--pool', 'vpn'], ['names']])
      expect(await hedgerow(...args)).toEqual(failure('does not apply'));
    expect(JSON.parse((await hedgerow('map', '--json')).text)).toMatchObject({ pools: [] });
    expect(JSON.parse((await hedgerow('names', '--json')).text)).toEqual([]);

    await until('all vote', () => a.agent.status().sharedNames?.voters.length === 3);
    await Promise.all(replicas.slice(1).map((each) => each.close()));
    await until('a has no quorum', () => a.agent.status().recovery !== undefined);
    expect(await hedgerow('doctor')).toEqual(failure('this host cannot allocate addresses'));
    await expect
      .poll(async () => (await hedgerow('pool', 'ls')).text, { timeout: 60_000, interval: 500 })
      .toContain('The counts may be out of date');
  } finally {
    await Promise.all(replicas.map((each) => each.close()));
  }
  await expectOneCauseWhenStopped('openIpam');
}, 120_000);
