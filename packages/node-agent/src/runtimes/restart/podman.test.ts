// Which containers are started after a boot, with the answers of Podman 5.4.
import { must, ok, refuse } from '@hedgerow/core';
import { expect, it, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import {
  containerRunsToResume,
  type Exec,
  findWaitingContainers,
  type PodmanContainer,
  startWaitingContainers,
} from './podman.ts';
import { StartLog } from './startLog.ts';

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

function podman(
  all: readonly PodmanContainer[],
  { hasFailed = false, startError = '', system = 'stopping' } = {},
) {
  const started: string[] = [];
  const exec: Exec = async (program, verb, ...args) => {
    if (verb === 'show') return ok(`${system}\n`);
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
])(
  'after a boot, interrupted Podman containers are started, and exited ones only if podman-restart failed (failed: %s)',
  async (hasFailed, ids) => {
    const all = [
      container('interrupted', 'unless-stopped'),
      container('ended', 'always', { FinishedAt: late }),
      container('stopped', 'unless-stopped', { FinishedAt: late }),
      container('running', 'always', { Status: 'running' }),
      container('no-policy', ''),
      container('foreign', 'always', {}, 'podman'),
    ];
    const waiting = must(await findWaitingContainers(podman(all, { hasFailed }).exec, []));
    expect(waiting.map(({ Id }) => Id)).toEqual(ids);
  },
);

it('the search for waiting Podman containers still lists the others if one cannot be inspected', async () => {
  const { exec } = podman([container('damaged'), container('web')]);
  const failing: Exec = async (...words) =>
    words.includes('damaged') ? refuse('install', 'Error: layer not known') : exec(...words);
  expect(must(await findWaitingContainers(failing, [])).map(({ Id }) => Id)).toEqual(['web']);
});

it('a waiting Podman container is not started if the user has stopped, run or removed it meanwhile', async () => {
  const waiting = ['stopped', 'ran', 'removed', 'web'].map((id) => container(id));
  const { exec, started } = podman([
    container('stopped', 'always', { StoppedByUser: true }),
    container('ran', 'always', { StartedAt: late }),
    container('web'),
  ]);
  expect(await startWaitingContainers(exec, waiting, new StartLog(silentLog))).toEqual([]);
  expect(started).toEqual(['web']);
});

it.each([
  ['netavark: plugin "hedgerow" failed: exit code 1', 1],
  ['saving container state: database or disk is full', 1],
  ['crun: executable file not found', 0],
])('after Podman\'s start error "%s", %i container is left to retry', async (startError, count) => {
  const all = [container('web')];
  expect(
    await startWaitingContainers(podman(all, { startError }).exec, all, new StartLog(silentLog)),
  ).toHaveLength(count);
});

it('the reason why a Podman container waits is logged only once', async () => {
  const all = [container('web')];
  const startError = 'netavark: plugin "hedgerow" failed: exit code 1, message: no quorum';
  const warn = vi.fn();
  const log = new StartLog({ ...silentLog, warn });
  await startWaitingContainers(podman(all, { startError }).exec, all, log);
  await startWaitingContainers(podman(all, { startError }).exec, all, log);
  expect(warn.mock.calls.map(([fields]) => fields)).toEqual([
    { container: 'web', reason: 'no quorum' },
  ]);
});

it.each(['always', 'unless-stopped', 'on-failure'])(
  'a Podman container with the restart policy %s is started again after a clean shutdown',
  async (policy) => {
    const stopped = container('stopped', policy, { FinishedAt: late });
    const host = (state: object): Exec =>
      podman([container('web', policy, { FinishedAt: late, ...state }), stopped]).exec;
    const recorded = must(await containerRunsToResume(host({ Status: 'running' }), []));
    expect(must(await findWaitingContainers(host({}), recorded))).toMatchObject([{ Id: 'web' }]);
    expect(must(await containerRunsToResume(host({}), recorded)), 'still waiting').toEqual(
      recorded,
    );
    expect(
      must(await containerRunsToResume(host({ StoppedByUser: true }), recorded)),
      'cancelled',
    ).toEqual([]);
    expect(
      must(await findWaitingContainers(host({ StartedAt: late }), recorded)),
      'ran and stopped',
    ).toEqual([]);
  },
);

it('running Podman containers are not recorded for resumption unless the host is shutting down', async () => {
  const { exec } = podman([container('web', 'always', { Status: 'running' })], {
    system: 'running',
  });
  expect(must(await containerRunsToResume(exec, ['earlier']))).toEqual(['earlier']);
});
