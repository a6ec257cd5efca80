/** Chooses the next step that a message advises: a command for an operator, or a call for a program that uses `openIpam`. */

import type { Alarm } from '@hedgerow/core/cluster';
import { adviceForUp } from '@hedgerow/core/internal/diagnostics';
import type { AgentOptions } from '../../contract/agent.ts';
import type { RecoveryStatus, Status, StatusAdvice } from '../../contract/status.ts';
import { type LibraryKind, rewordForLibrary } from '../../wording/libraryAdvice.ts';

interface AdviceTexts {
  readonly status: string;
  readonly ignoreDefinitions: string;
  addPool(spec: string): string;
  changePool(pool: string, prefix: string, settings: readonly string[]): string;
  grow(pool: string, prefix: string): string;
  forget(member: string): string;
}

const cliAdvice: AdviceTexts = {
  status: '"hedgerow status"',
  ignoreDefinitions: '--column poolDefinitions=',
  addPool: (spec) => `run "hedgerow pool add ${spec}"`,
  changePool: (pool, _, settings) => `run "hedgerow pool set ${pool} ${settings.join(' ')}"`,
  grow: (pool, prefix) => `run "hedgerow pool grow ${pool} ${prefix}"`,
  forget: (member) => `run "hedgerow forget ${member}"`,
};

const libraryAdvice: AdviceTexts = {
  status: 'agent.status()',
  ignoreDefinitions: "columns: { poolDefinitions: '' }",
  addPool: (spec) => `call setPool('${spec}')`,
  changePool: (pool, prefix, settings) => `call setPool('${pool}=${prefix},${settings.join(',')}')`,
  grow: (pool, prefix) => `call setPool('${pool}=${prefix}')`,
  forget: (member) => `call remove('${member}')`,
};

/** Who reads an agent's messages. */
interface Reader {
  readonly library?: LibraryKind | undefined;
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

/** The steps in the form that the user of this agent can take. */
export function adviceTexts({ library }: Reader): AdviceTexts {
  return library ? libraryAdvice : cliAdvice;
}

/** Phrases a message for the user of this agent. */
export function rewordMessage({ library }: Reader, message: string): string {
  return library ? rewordForLibrary(message, library) : message;
}

/** Phrases an alarm for the user of this agent. */
export function rewordAlarm(reader: Reader, alarm: Alarm): Alarm {
  const { options } = reader;
  const upAdvice = options && isSetUpByUp(options) ? adviceForUp(alarm).message : undefined;
  return { ...alarm, message: upAdvice ?? rewordMessage(reader, alarm.message) };
}

/** Formats the steps and remedies of a status as calls, unless the local API lets an operator run their commands. */
export function rewordStatus({ library, options }: Reader, status: Status): Status {
  if (library === undefined || options?.api) return status;
  const reword = (text: string): string => rewordForLibrary(text, library);
  const { alarms, waiting, notices, warnings, recovery } = status;
  const withRewordedSteps = <T extends StatusAdvice>(each: T): T =>
    each.steps ? { ...each, steps: each.steps.map(reword) } : each;
  return {
    ...status,
    alarms: alarms.map(withRewordedSteps),
    waiting: waiting.map(withRewordedSteps),
    ...(warnings && { warnings: warnings.map(reword) }),
    ...(notices && {
      notices: notices.map((each) =>
        each.remedy ? { ...each, remedy: reword(each.remedy) } : each,
      ),
    }),
    ...(recovery && { recovery: recovery.map((step) => recoveryForLibrary(step, library)) }),
  };
}

/** Moves the step's commands into its summary, because `commands` is for a shell. */
function recoveryForLibrary(step: RecoveryStatus, kind: LibraryKind): RecoveryStatus {
  const sentences = [step.summary, ...step.commands.map((command) => `Run \`${command}\`.`)];
  return { ...step, summary: rewordForLibrary(sentences.join(' '), kind), commands: [] };
}
