/** Chooses the next step that a message advises: a command for an operator, or a call for a program that uses `openIpam`. */
import type { Alarm } from '@hedgerow/core/cluster';
import { type AlarmArguments, alarm } from '@hedgerow/core/internal/diagnostics';
import type { AgentOptions } from '../../contract/agent.ts';

interface Steps {
  readonly status: string;
  readonly ignoreDefinitions: string;
  addPool(spec: string): string;
  changePool(pool: string, prefix: string, settings: readonly string[]): string;
  grow(pool: string, prefix: string): string;
  forget(member: string): string;
}

const commands: Steps = {
  status: '"hedgerow status"',
  ignoreDefinitions: '--column poolDefinitions=',
  addPool: (spec) => `run "hedgerow pool add ${spec}"`,
  changePool: (pool, _, settings) => `run "hedgerow pool set ${pool} ${settings.join(' ')}"`,
  grow: (pool, prefix) => `run "hedgerow pool grow ${pool} ${prefix}"`,
  forget: (member) => `run "hedgerow forget ${member}"`,
};

const calls: Steps = {
  status: 'agent.status()',
  ignoreDefinitions: "columns: { poolDefinitions: '' }",
  addPool: (spec) => `call setPool('${spec}')`,
  changePool: (pool, prefix, settings) => `call setPool('${pool}=${prefix},${settings.join(',')}')`,
  grow: (pool, prefix) => `call setPool('${pool}=${prefix}')`,
  forget: (member) => `call remove('${member}')`,
};

const key = Symbol('opened by openIpam');

/** Marks the options of an agent that `openIpam` starts, without adding a public option. */
export function forLibrary(options: AgentOptions): AgentOptions {
  return Object.assign({ [key]: true }, options);
}

/** The steps in the form that the user of this agent can take. */
export function stepsFor(options: AgentOptions | undefined): Steps {
  return options !== undefined && key in options ? calls : commands;
}

/** Words the alarm `clone` for the user of this agent. Other alarms stay as they are. */
export function alarmFor(options: AgentOptions | undefined, raised: Alarm): Alarm {
  if (raised.code !== 'clone' || stepsFor(options) === commands) return raised;
  const cause = raised.cause as keyof AlarmArguments['clone'];
  const rejoin = 'move its state directory away and call openIpam with `replicas` or `join`';
  return { ...raised, message: alarm('clone', cause, { ...raised.args, rejoin }).message };
}
