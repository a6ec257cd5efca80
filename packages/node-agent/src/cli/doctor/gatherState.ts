/** Collects what `doctor` reads from the state directory. It opens the database only while no agent answers. */

import { existsSync, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { adviceForUp, alarm } from '@hedgerow/core/internal/diagnostics';
import { readMembershipEnd } from '../../member/runtime/memberEnd.ts';
import { checkStateDirectory, type OpenedState, openState } from '../../member/store/index.ts';
import type { Config } from '../config/index.ts';
import type { AgentFacts, DirectoryFacts } from './facts.ts';

interface StateFacts {
  readonly state: DirectoryFacts;
  readonly bootstrapAddresses: readonly string[];
  readonly removal: Alarm | undefined;
}

/** Checks the state directory, and reads what a stopped member has stored there. */
export function inspectState(config: Config, agent: AgentFacts, isSetUpByUp: boolean): StateFacts {
  let bootstrapAddresses: readonly string[] = [];
  let removal: Alarm | undefined;
  const state = inspectDirectory(config.state, () => {
    const opened = agent.status === undefined ? openState(config.state) : undefined;
    if (opened?.ok === true) {
      bootstrapAddresses = opened.value.store.identity.bootstrap;
      if (!agent.isLibrary) removal = readRemoval(opened.value, config, isSetUpByUp);
      opened.value.store.close();
    }
    const checked = opened ?? checkStateDirectory(config.state);
    // `down` leaves the directory without a member. The check of the agent says what to run then.
    return checked.ok || checked.error.code === 'state-missing' ? undefined : checked.error.message;
  });
  return { state, bootstrapAddresses, removal };
}

/** The alarm of a stopped host that was forgotten or revoked. With `--rejoin`, a start is the remedy for a forgotten one. */
function readRemoval(state: OpenedState, config: Config, isSetUpByUp: boolean): Alarm | undefined {
  const end = readMembershipEnd(state);
  if (!end.ok) return undefined;
  const removals = {
    forgotten: config.rejoin === undefined ? alarm('forgotten', 'forgotten', {}) : undefined,
    revoked: alarm('revoked', 'revoked', {}),
    left: undefined,
  };
  const removal = end.value && removals[end.value];
  return removal && isSetUpByUp ? { ...removal, ...adviceForUp(removal) } : removal;
}

/** Inspects a directory of the agent. `findProblem` finds further problems, and runs only if the current user owns it. */
export function inspectDirectory(
  path: string,
  findProblem: () => string | undefined,
): DirectoryFacts {
  const exists = existsSync(path);
  if (!exists) return { exists, disk: diskSpace(path) };
  const [owner, user] = [statSync(path).uid, process.geteuid?.() ?? 0];
  const problem =
    owner === user
      ? findProblem()
      : `${path} belongs to user ${owner}, and this is user ${user}: run this as that user`;
  return { exists, disk: diskSpace(path), ...(problem === undefined ? {} : { problem }) };
}

function diskSpace(path: string): NonNullable<DirectoryFacts['disk']> {
  let existingPath = path;
  while (!existsSync(existingPath)) existingPath = dirname(existingPath);
  const { bavail, blocks, bsize, files, ffree } = statfsSync(existingPath);
  // A total of 0 means no limit, as on file systems that create inodes on demand.
  const unlimited = Number.MAX_SAFE_INTEGER;
  return {
    ...(blocks === 0
      ? { freeBytes: unlimited }
      : { freeBytes: bavail * bsize, totalBytes: blocks * bsize }),
    ...(files === 0 ? { freeFiles: unlimited } : { freeFiles: ffree, totalFiles: files }),
  };
}
