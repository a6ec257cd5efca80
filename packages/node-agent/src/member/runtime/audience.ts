/** Chooses the wording of diagnostics for the user of an agent: an operator, the user of `up`, or a library member's program. */

import type { Alarm } from '@hedgerow/core/internal/cluster';
import { adviceForUp, type LibraryKind, libraryWording } from '@hedgerow/core/internal/diagnostics';
import type { AgentOptions } from '../../contract/agent.ts';
import type { Reader } from '../wording/advice.ts';

/** Who reads an agent's diagnostics. */
export interface Audience extends Reader {
  readonly options?: AgentOptions;
}

const isSetUpByUpKey: unique symbol = Symbol('set up by up');

/** Adds the test of whether `hedgerow up` has set up this host. That command finishes after the agent has started. */
export function withSetUpByUpCheck(options: AgentOptions, check: () => boolean): AgentOptions {
  return Object.assign({ [isSetUpByUpKey]: check }, options);
}

/** True if advice should use `hedgerow up` and `hedgerow down`. */
export function isSetUpByUp(options: AgentOptions & { [isSetUpByUpKey]?: () => boolean }): boolean {
  return options[isSetUpByUpKey]?.() === true;
}

/** The kind whose calls replace the commands in steps and remedies. A replica with the local API keeps the commands. */
export function kindOfSteps({ library, options }: Audience): LibraryKind | undefined {
  return library === 'replica' && options?.api ? undefined : library;
}

/** Words an alarm for the user of this agent. */
export function alarmFor({ library, options }: Audience, alarm: Alarm): Alarm {
  if (library) return { ...alarm, message: libraryWording(library, 'alarm', alarm).message };
  const upAdvice = options && isSetUpByUp(options) ? adviceForUp(alarm).message : undefined;
  return { ...alarm, message: upAdvice ?? alarm.message };
}
