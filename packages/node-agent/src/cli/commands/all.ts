import { addrCommands } from './addr.ts';
import { agent } from './agent.ts';
import { authorityCommands } from './authority.ts';
import { checkpointTake } from './checkpoint.ts';
import { controller } from './controller.ts';
import { disputeCommands } from './dispute.ts';
import { docker } from './docker.ts';
import { doctor } from './doctor.ts';
import { events } from './events.ts';
import { forget } from './forget.ts';
import { importCommands } from './import.ts';
import { import623671a } from './import623671a.ts';
import { init } from './init.ts';
import { installCommands } from './install.ts';
import { join } from './join.ts';
import { keyCommands } from './key.ts';
import { kubernetesCommands } from './kubernetes.ts';
import { leave } from './leave.ts';
import { map } from './map.ts';
import { memberCommands } from './member.ts';
import { migrationCommands } from './migration.ts';
import { poolCommands } from './pool.ts';
import { poolAdd } from './poolAdd.ts';
import { poolGrow } from './poolGrow.ts';
import { rejoin } from './rejoin.ts';
import { acceptLoss } from './runDir.ts';
import { status } from './status.ts';
import { tokenCommands } from './token.ts';
import type { CommandSpec } from './types.ts';

/** The commands under each heading of `hedgerow --help`, in order. */
export const sections: Readonly<Record<string, readonly CommandSpec[]>> = {
  'Set up and run a node': [init, join, agent, ...installCommands],
  'Inspect and troubleshoot': [
    status,
    map,
    doctor,
    events,
    ...addrCommands,
    acceptLoss,
    checkpointTake,
  ],
  'Manage pools': [...poolCommands, poolAdd, poolGrow, ...disputeCommands],
  'Manage members and keys': [
    ...memberCommands,
    ...tokenCommands,
    leave,
    forget,
    rejoin,
    ...keyCommands,
    ...authorityCommands,
  ],
  'Docker and Kubernetes': [docker, ...kubernetesCommands, controller],
  'Migrate from another allocator': [...importCommands, import623671a, ...migrationCommands],
};

/** All commands. */
export const commands: readonly CommandSpec[] = Object.values(sections).flat();
