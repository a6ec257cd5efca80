// Decides whether the cluster is healthy, by comparing each host's status with the hosts that really run.

import type { Status } from '@hedgerow/node-agent';
import type { Server } from './site.ts';

/** Returns undefined if the agent does not answer. */
export async function statusOf(server: Server): Promise<Status | undefined> {
  const { code, stdout } = await server.try('hedgerow status --json');
  return code === 0 ? JSON.parse(stdout) : undefined;
}

/** Lists what is wrong with one host. `running` has the status of each host whose agent answers. */
export function healthProblems(status: Status | undefined, running: readonly Status[]): string[] {
  if (status === undefined) return ['its agent does not answer'];
  const { state, alarms, waiting, peers } = status;
  const members = [status, ...peers.filter(({ gone }) => !gone)];
  const faults = waiting.filter(({ severity }) => severity !== 'info');
  return [
    ...(state === 'ready' ? [] : [`it is ${state}`]),
    ...[...alarms, ...faults].map(({ message }) => message),
    ...namesMissingFrom(members, running).map((name) => `its member ${name} does not run`),
    ...namesMissingFrom(running, members).map((name) => `${name} is not in its cluster`),
  ];
}

type Members = readonly Pick<Status, 'member' | 'name'>[];

function namesMissingFrom(all: Members, others: Members): readonly string[] {
  return all
    .filter(({ member }) => !others.some((other) => other.member === member))
    .map(({ name }) => name);
}
