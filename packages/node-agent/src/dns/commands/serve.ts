/** `hedgerow dns` replaces itself with dnsmasq, so that no Node process stays in memory. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { refuse } from '@hedgerow/core';
import { dnsHostsPath } from '@hedgerow/core/internal/claims';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { searchPath } from '../../cli/system/host.ts';
import { dnsmasqArguments, dnsmasqObstacle } from './dnsmasq.ts';

/** `hedgerow dns` answers the queries that the agent's firewall rules divert. */
export const dns: CommandSpec = {
  usage: 'dns',
  help: 'run dnsmasq in the foreground to resolve NAME.hedgerow.internal; it keeps working while the agent is down',
  async run({ config, io }) {
    const { hostToDiagnose } = await import('../../cli/commands/up/realHost.ts');
    const obstacle = await dnsmasqObstacle(hostToDiagnose({ config, io }));
    if (obstacle !== undefined)
      return refuse('install', `Cannot serve names, because ${obstacle}.`);
    // Wait for the agent to create the directory, because dnsmasq watches only a directory that exists when it starts.
    const directory = dnsHostsPath(config.run);
    if (!existsSync(directory))
      io.err(`Waiting for an agent with "dns: on" to create ${directory}.`);
    while (!existsSync(directory)) await sleep(250);
    process.execve?.('/usr/bin/env', ['env', 'dnsmasq', ...dnsmasqArguments(config.run)], {
      PATH: searchPath,
    });
    return refuse('install', 'This Node cannot execute dnsmasq. Install Node 26.');
  },
};
