/** `hedgerow up` and `down`: the whole set-up of a host in one command, and its removal. */

import type { Command } from 'commander';
import { defaultUpMode } from '../../network/index.ts';
import { daemonOptions, initOptions, joinOptions, nodeOptions } from '../config/index.ts';
import { addTokenOptions, addWaitOption } from '../joining.ts';
import { collectRepeatedFlag } from '../options.ts';
import { releaseDurableFlag } from './departures.ts';
import type { CommandSpec } from './types.ts';

/** The options that `up` stores unless the user sets them. */
const upDefaults: Readonly<Record<string, string>> = {
  routes: defaultUpMode.name,
  forwarding: 'on',
  dns: 'on for a new host that has dnsmasq',
};

/** `hedgerow up` sets up this host. It succeeds only if the host is ready for containers. */
export const upCommand: CommandSpec = {
  usage: 'up [token]',
  help: 'set up this host: create a cluster or join one with a token, start the agent, and create a network for each container runtime',
  options: [...initOptions, ...joinOptions, ...nodeOptions, ...daemonOptions].map((option) => {
    const upDefault = upDefaults[option.key];
    return upDefault === undefined ? option : { ...option, otherwise: upDefault };
  }),
  setUp: (command) => {
    addTokenOptions(command);
    addWaitOption(command);
    addPlanOptions(command);
  },
  run: async (context) => (await import('./up/index.ts')).bringUp(context),
};

/** `hedgerow down` undoes `up`. It refuses while containers have addresses. */
export const downCommand: CommandSpec = {
  usage: 'down',
  help: 'leave the cluster, and remove the networks, firewall rules and files that `up` created',
  setUp: (command) =>
    addPlanOptions(
      command
        .option(...releaseDurableFlag)
        .option(
          '--force',
          'clean up this host without leaving; the other hosts must then forget it',
        ),
    ),
  run: async (context) => (await import('./up/index.ts')).takeDown(context),
};

function addPlanOptions(command: Command): void {
  command
    .option('--yes', 'do not ask for confirmation')
    .option('--dry-run', 'print the plan in full, and change nothing')
    .option(
      '--skip <runtime>',
      'do not call or set up docker, podman, containerd or nomad (repeatable)',
      collectRepeatedFlag,
    )
    .option('--timeout <time>', 'how long each step waits for the agent, such as 30s or 5m', '2m');
}
