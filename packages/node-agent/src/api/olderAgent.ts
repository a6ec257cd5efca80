/** What a command says when the running agent is of an earlier version: the programs were replaced, and it was not restarted. */
import { type Result, refuse } from '@hedgerow/core';
import { version } from '../support/version.ts';

/** The agent of 623671a is the only one whose status has no version. */
export function isOf623671a(status: unknown): boolean {
  return typeof status === 'object' && status !== null && !('version' in status);
}

/** Code: `agent-version`. */
export function agentOf623671a(): Result<never> {
  return refuse(
    'agent-version',
    `The running agent is of the release 623671a, which this command (version ${version}) cannot work with. Nothing was changed. ` +
      'Use the hedgerow program of that release, or upgrade the cluster: see `hedgerow import 623671a --help`.',
  );
}

/** For an answer that a command could not read. Code: `agent-version`. */
export function agentOfVersion(running: string): Result<never> {
  return refuse(
    'agent-version',
    `The running agent has version ${running}, and this command (version ${version}) cannot read its answer. ` +
      'Restart the agent so that it runs the installed version, or use the hedgerow program of its version.',
  );
}

/** For a path that the agent does not serve. Code: `not-found`, as the agent has it. */
export function agentLacks(path: string): Result<never> {
  return refuse(
    'not-found',
    `The running agent does not serve ${path.split('?')[0]}: it is older than this command (version ${version}). Nothing was changed. ` +
      'Restart the agent so that it runs the installed version.',
  );
}
