// Which containers are started after a boot, with the answers of Podman 5.4.
import { must, ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { silent } from '../../contract/log.ts';
import { type Exec, findWaiting, type PodmanContainer, startWaiting } from './podman.ts';

const [never, early, late] = [
  '0001-01-01T00:00:00Z',
  '2026-01-01T00:00:00Z',
  '2026-01-02T00:00:00Z',
];

function container(Id: string, Name = 'always', state = {}, network = 'pods'): PodmanContainer {
  return {
    Id,
    Name: Id,
    State: { Status: 'exited', StartedAt: early, FinishedAt: never, ...state },
    HostConfig: { RestartPolicy: { Name } },
    NetworkSettings: { Networks: { [network]: {} } },
  };
}

function podman(all: readonly PodmanContainer[], { hasFailed = false, startError = '' } = {}) {
  const started: string[] = [];
  const exec: Exec = async (program, verb, ...args) => {
    if (program === 'systemctl') return hasFailed ? ok('') : refuse('install', '');
    if (verb === 'network') return ok('[{"name":"pods","driver":"hedgerow"},{"name":"podman"}]');
    if (verb === 'ps') return ok(all.map(({ Id }) => Id).join('\n'));
    const named = all.filter(({ Id }) => args.includes(Id));
    if (named.length === 0) return refuse('install', 'Error: no such container');
    if (verb === 'container') return ok(JSON.stringify(named));
    started.push(...args);
    return startError ? refuse('install', startError) : ok('');
  };
  return { exec, started };
}

it.each([
  [false, ['interrupted']],
  [true, ['interrupted', 'ended']],
])('chooses containers when podman-restart has failed: %s', async (hasFailed, ids) => {
  const all = [
    container('interrupted', 'unless-stopped'),
    container('ended', 'always', { FinishedAt: late }),
    container('stopped', 'unless-stopped', { FinishedAt: late }),
    container('running', 'always', { Status: 'running' }),
    container('no-policy', ''),
    container('foreign', 'always', {}, 'podman'),
  ];
  const waiting = must(await findWaiting(podman(all, { hasFailed }).exec));
  expect(waiting.map(({ Id }) => Id)).toEqual(ids);
});

it('leaves alone what the user has stopped, run or removed meanwhile', async () => {
  const waiting = ['stopped', 'ran', 'removed', 'web'].map((id) => container(id));
  const { exec, started } = podman([
    container('stopped', 'always', { StoppedByUser: true }),
    container('ran', 'always', { StartedAt: late }),
    container('web'),
  ]);
  expect(await startWaiting(exec, waiting, silent)).toEqual([]);
  expect(started).toEqual(['web']);
});

it.each([
  ['netavark: plugin "hedgerow" failed: exit code 1', 1],
  ['crun: executable file not found', 0],
])('after "%s", %i container waits', async (startError, count) => {
  const all = [container('web')];
  expect(await startWaiting(podman(all, { startError }).exec, all, silent)).toHaveLength(count);
});
