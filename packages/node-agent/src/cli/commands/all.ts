import { addressCommands } from './addresses.ts';
import { agent } from './agent.ts';
import { authorityCommands } from './authority.ts';
import { checkpointCommands } from './checkpoints.ts';
import { controller } from './controller.ts';
import { departureCommands } from './departures.ts';
import { disputeCommands } from './disputes.ts';
import { dns } from './dns.ts';
import { docker } from './docker.ts';
import { doctor } from './doctor.ts';
import { durableCommands } from './durable.ts';
import { durableFileCommands } from './durableFiles.ts';
import { importCommands } from './import.ts';
import { import623671a } from './import623671a.ts';
import { init } from './init.ts';
import { installCommands } from './install.ts';
import { join, rejoin } from './join.ts';
import { kubernetesCommands } from './kubernetes.ts';
import { keyCommands, memberCommands } from './members.ts';
import { migrationCommands } from './migrations.ts';
import { podmanRestart } from './podmanRestart.ts';
import { poolAdd, poolGrow } from './poolSpace.ts';
import { poolCommands } from './pools.ts';
import { events, map, status } from './status.ts';
import { tokenCommands } from './tokens.ts';
import type { CommandSpec } from './types.ts';
import { down, up } from './up.ts';

/** The commands under each heading of `hedgerow --help`, in order. */
export const sections: Readonly<Record<string, readonly CommandSpec[]>> = {
  'Set up and run a node': [up, down, init, join, agent, dns, ...installCommands],
  'Inspect and troubleshoot': [
    status,
    map,
    doctor,
    events,
    ...durableCommands,
    ...durableFileCommands,
    ...addressCommands,
    ...checkpointCommands,
  ],
  'Manage pools': [...poolCommands, poolAdd, poolGrow, ...disputeCommands],
  'Manage members and keys': [
    ...memberCommands,
    ...tokenCommands,
    ...departureCommands,
    rejoin,
    ...keyCommands,
    ...authorityCommands,
  ],
  'Docker, Podman and Kubernetes': [docker, podmanRestart, ...kubernetesCommands, controller],
  'Migrate from another allocator': [...importCommands, import623671a, ...migrationCommands],
};

/** All commands. */
export const commands: readonly CommandSpec[] = Object.values(sections).flat();
