/**
 * Spells options as flags. A message names an option as a program sets it, such as `stateDir`, and only the command line
 * knows that its reader uses flags: the local API serves programs too, and core and other members know no audience.
 */
import type { AgentOptions, Log } from '../member/index.ts';
import { type Config, toAgentOptions } from './config/index.ts';

const flagByOptionName: Readonly<Record<string, string>> = {
  stateDir: '--state',
  runDir: '--run',
  cluster: '--cluster',
  ephemeral: '--ephemeral',
  listen: '--listen',
  advertise: '--advertise',
  nodeAddresses: '--node-address',
  peers: '--peer',
  forgetAfterMs: '--forget-after',
  holdDownProbe: '--hold-down-probe',
  adopt: '--adopt',
  alone: '--alone',
  authorityKey: '--authority-key',
  passphrase: '--passphrase-file',
  member: '--for',
  encoding: '--encoding',
  columns: '--column FIELD=TITLE',
  complete: '--complete',
  force: '--force',
  abandon: '--abandon',
  ignoreBlind: '--ignore-blind',
  isEnd: '--end',
  unsafe: '--unsafe',
  now: '--now',
  releaseDurable: '--release-durable',
  against: '--against',
};

/**
 * Replaces each library option that a message names in backquotes, such as `stateDir`, with its flag. It is for one
 * error, diagnostic or log message, never for a command's result. A user's text in double quotes stays as it is.
 */
export function withFlagNames(text: string): string {
  return text
    .replace(/start the agent once with `(adopt|alone)`/g, 'run `hedgerow confirm-disk`')
    .replace(/"(?:[^"\\\n]|\\.)*"|`(\w+)`/g, (word, name = '') =>
      Object.hasOwn(flagByOptionName, name) ? `${flagByOptionName[name]}` : word,
    );
}

/**
 * Converts the configuration to options of `createAgent`. The agent's messages will name command-line flags instead of
 * library options.
 */
export function agentOptions(config: Config, log: Log): AgentOptions {
  return { ...toAgentOptions(config), log: logWithFlagNames(log), reword: withFlagNames };
}

/** Wraps a log so that its messages name flags instead of options. */
function logWithFlagNames(log: Log): Log {
  return {
    debug: (fields, message) => log.debug(fields, withFlagNames(message)),
    info: (fields, message) => log.info(fields, withFlagNames(message)),
    warn: (fields, message) => log.warn(fields, withFlagNames(message)),
    error: (fields, message) => log.error(fields, withFlagNames(message)),
  };
}
