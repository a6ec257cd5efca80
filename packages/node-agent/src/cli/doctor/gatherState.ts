/** Collects what `doctor` reads from the state directory. It opens the database only while no agent answers. */

import { existsSync } from 'node:fs';
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { adviceForUp, alarm } from '@hedgerow/core/internal/diagnostics';
import { inspectDirectory } from '../../containers/doctor/gather.ts';
import { readMembershipEnd } from '../../member/runtime/memberEnd.ts';
import { checkStateDirectory, type OpenedState, openState } from '../../member/store/index.ts';
import { scriptFile } from '../../network/index.ts';
import type { Config } from '../config/index.ts';
import { defaultStateDir, upDoneFile } from '../config/paths.ts';
import type { AgentFacts, DirectoryFacts } from './facts.ts';

interface StateFacts {
  readonly state: DirectoryFacts;
  readonly bootstrapAddresses: readonly string[];
  readonly removal: Alarm | undefined;
}

/** True if `hedgerow up` has set up the host with this state directory. */
export function wasSetUpByUp({ state }: Config): boolean {
  return state === defaultStateDir && [upDoneFile, scriptFile].some(existsSync);
}

/** Checks the state directory, and reads what a stopped member has stored there. */
export function inspectState(config: Config, agent: AgentFacts): StateFacts {
  let bootstrapAddresses: readonly string[] = [];
  let removal: Alarm | undefined;
  const state = inspectDirectory(config.state, () => {
    const opened = agent.status === undefined ? openState(config.state) : undefined;
    if (opened?.ok === true) {
      bootstrapAddresses = opened.value.store.identity.bootstrap;
      if (!agent.isLibrary) removal = readRemoval(opened.value, config);
      opened.value.store.close();
    }
    const checked = opened ?? checkStateDirectory(config.state);
    // `down` leaves the directory without a member. The check of the agent says what to run then.
    return checked.ok || checked.error.code === 'state-missing' ? undefined : checked.error.message;
  });
  return { state, bootstrapAddresses, removal };
}

/** The alarm of a stopped host that was forgotten or revoked. With `--rejoin`, a start is the remedy for a forgotten one. */
function readRemoval(state: OpenedState, config: Config): Alarm | undefined {
  const end = readMembershipEnd(state);
  if (!end.ok) return undefined;
  const removals = {
    forgotten: config.rejoin === undefined ? alarm('forgotten', 'forgotten', {}) : undefined,
    revoked: alarm('revoked', 'revoked', {}),
    left: undefined,
  };
  const removal = end.value && removals[end.value];
  return removal && wasSetUpByUp(config) ? { ...removal, ...adviceForUp(removal) } : removal;
}
