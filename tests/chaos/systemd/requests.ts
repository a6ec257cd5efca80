// Containers ask each other for their names over HTTP, so every answer says who gave it.

import { run } from '../../support/run.ts';
import type { Container } from './containers.ts';
import type { Server } from './site.ts';

/** A way to reach a container. */
interface Target {
  /** The container that should answer. */
  readonly to: string;
  /** Its name in DNS, or the address that its clients kept. */
  readonly at: string;
  readonly isKeptAddress: boolean;
}

export interface Reply extends Target {
  readonly from: string;
  /** The container that answered, or an empty string. */
  readonly answer: string;
}

/** Sends a request from each client to every other container that must run on these hosts, in each way. */
export async function requestFromAll(
  servers: readonly Server[],
  clients: readonly Container[],
): Promise<readonly Reply[]> {
  const targets = servers.flatMap(({ wanted, keptAddresses }): Target[] => [
    ...[...wanted].map((to) => ({ to, at: `${to}.hedgerow.internal`, isKeptAddress: false })),
    ...[...keptAddresses].map(([to, at]) => ({ to, at, isKeptAddress: true })),
  ]);
  const othersOf = ({ name }: Container): Target[] => targets.filter(({ to }) => to !== name);
  return (
    await Promise.all(clients.map((client) => requestTargets(client, othersOf(client))))
  ).flat();
}

async function requestTargets(
  { name, pid }: Container,
  targets: readonly Target[],
): Promise<readonly Reply[]> {
  const requests = targets.map(
    ({ at }) => `echo "${at}=$(timeout 3 wget -qO- http://${at}/hostname)" &`,
  );
  const enter = [`--target=${pid}`, '--net', '--mount', '--root', '/bin/env', '-i'];
  const { stdout } = await run('nsenter', [
    ...enter,
    '/bin/sh',
    '-c',
    `${requests.join(' ')} wait`,
  ]);
  const answers = new Map(stdout.split('\n').map((line) => line.split('=') as [string, string]));
  return targets.map((target) => ({ ...target, from: name, answer: answers.get(target.at) ?? '' }));
}
