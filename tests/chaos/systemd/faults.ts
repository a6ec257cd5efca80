// Carries out the faults of a schedule.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../support/until.ts';
import { awaitAll } from '../cluster.ts';
import { followAdvice } from './advice.ts';
import { bootWithFaults } from './bootFaults.ts';
import { checkService } from './checks.ts';
import { statusOf } from './health.ts';
import { replace } from './operator.ts';
import type { Activity, Boot, DiskChange, Fault, Outage, Partition, Restart } from './schedule.ts';
import { plugIn, type Server, type Site, tryCommand, unplug } from './site.ts';
import type { User } from './user.ts';

/** Resolves when every host has power and a network again. */
export function injectFault(site: Site, user: User, fault: Fault): Promise<void> {
  switch (fault.kind) {
    case 'power cut':
    case 'reboot':
    case 'long outage':
      return outage(site, user, fault);
    case 'partition':
      return partition(site, user, fault);
    case 'restart':
      return restart(site, user, fault);
    case 'replacement':
      return replace(site, fault);
    case 'new machine ids':
    case 'restore':
      return changeDisks(site, fault);
  }
}

function serverOf({ servers }: Site, { host }: Activity): Server {
  return servers[host] as Server;
}

async function outage(site: Site, user: User, { kind, boots, gapMs }: Outage): Promise<void> {
  const turnOff = async (activity: Activity): Promise<void> => {
    const server = serverOf(site, activity);
    if (kind === 'reboot') await server.shutDown();
    // The kernel closes the connections of killed processes, which peers would not see after a real power cut.
    await unplug(site, server);
    if (kind !== 'reboot') await server.cutPower();
  };
  const turnOn = async (boot: Boot): Promise<void> => {
    await bootWithFaults(site, serverOf(site, boot), boot);
    user.begin(boot);
  };
  const connectAndTurnOn = async (boot: Boot): Promise<void> => {
    await plugIn(site, serverOf(site, boot));
    await turnOn(boot);
  };
  const [first, ...others] = boots as [Boot, ...Boot[]];
  const hasGap = site.servers.length > 1 && gapMs > 0;
  const isCutOff = hasGap && others.length === 0;
  await awaitAll(site, boots.map(turnOff));
  await (isCutOff ? turnOn(first) : connectAndTurnOn(first));
  if (hasGap) await runIsolated(site, serverOf(site, first), gapMs);
  if (isCutOff) await plugIn(site, serverOf(site, first));
  await awaitAll(site, others.map(connectAndTurnOn));
}

async function partition(site: Site, user: User, fault: Partition): Promise<void> {
  const server = serverOf(site, fault.inside);
  await unplug(site, server);
  if (fault.losesPower) {
    await server.cutPower();
    await server.powerOn();
  }
  user.begin(fault.inside);
  user.begin(fault.outside);
  await runIsolated(site, server, fault.lengthMs);
  await plugIn(site, server);
}

/** With the default settings, a host must run its containers before it reaches the others. */
async function runIsolated(site: Site, server: Server, atLeastMs: number): Promise<void> {
  await sleep(atLeastMs);
  if (site.settings === 'defaults') await checkService(site, [server]);
}

async function changeDisks(site: Site, { kind, hosts }: DiskChange): Promise<void> {
  const servers = site.servers.filter((_, at) => hosts.includes(at));
  await awaitAll(site, servers.map(kind === 'restore' ? restore : renewMachineId));
  await followAdvice(site);
}

async function renewMachineId(server: Server): Promise<void> {
  await server.shutDown();
  await server.powerOn('tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id');
  await until(`the agent of ${server.name} answers`, () => statusOf(server));
}

/** The backup was taken while the containers ran. The host returns as a new member, so they get new addresses. */
async function restore(server: Server): Promise<void> {
  await server.cutPower();
  server.keptAddresses.clear();
  await server.powerOn('rm -r /var/lib/hedgerow');
}

async function restart(site: Site, user: User, { script, activity }: Restart): Promise<void> {
  const server = serverOf(site, activity);
  user.begin(activity);
  await tryCommand(site, server, script);
  // Containers run on without an agent, so the checks could pass before a killed one is back.
  await server.sh('hedgerow status --wait ready');
}
