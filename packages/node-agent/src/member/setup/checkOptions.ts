/** Checks the options of `createAgent`, whose caller may have no type checker. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, parseAddress, quote } from '@hedgerow/core/address';
import { defaultTuning } from '@hedgerow/core/internal/cluster';
import { maxOfflineBlocks } from '@hedgerow/core/internal/cluster/contract';
import { isValidZone, maxAnnounced, maxDialLength } from '@hedgerow/core/internal/entries';
import * as z from 'zod';
import type { AgentOptions } from '../../contract/agent.ts';
import type { Log } from '../../contract/log.ts';
import { routeModes, routingLimits } from '../../contract/routing.ts';
import { checkAbsolute } from '../../support/absolute.ts';
import {
  checkOptionNames,
  checkStrictOptions,
  type OptionSchemas,
  optional,
  required,
} from '../../support/options.ts';
import { forgetAfterProblem } from '../wording/forgetAfter.ts';

const tooManyText = `must have at most ${maxAnnounced} entries`;

/** The schema of the option `log`. It does not demand `debug`, which is so rarely called that programs for 0.3.0 could omit it. */
export const logSchema: z.ZodType = z
  .custom<Log | null>(
    (log) =>
      (['info', 'warn', 'error'] as const).every(
        (level) => typeof (log as Log | null)?.[level] === 'function',
      ),
    'must be an object with the methods debug, info, warn and error, such as `console` or a pino logger',
  )
  .optional();

const string = z.string('must be a string');

/** Other members reject an announcement beyond the bounds of `zone`, `advertise` and `nodeAddresses`. */
const optionSchemas: OptionSchemas<AgentOptions> = {
  stateDir: required.string,
  runDir: optional.string,
  api: optional.boolean,
  http: optional.string,
  listen: optional.strings,
  advertise: z
    .array(
      string.max(maxDialLength, `must have at most ${maxDialLength} characters`),
      'must be a list of strings',
    )
    .max(maxAnnounced, tooManyText)
    .optional(),
  peers: optional.strings,
  name: optional.string,
  ephemeral: optional.boolean,
  zone: string
    .refine(
      isValidZone,
      'must be at most 63 printable ASCII characters without spaces, such as "eu-west"',
    )
    .optional(),
  nodeAddresses: z
    .array(string, 'must be a list of strings')
    .max(maxAnnounced, tooManyText)
    .optional(),
  ranges: optional.strings,
  routes: optional.string,
  tunnelPort: optional.number,
  tunnelMtu: optional.number,
  exportTable: optional.number,
  preserveSource: optional.string,
  dns: optional.string,
  forwarding: optional.string,
  masqueradeNetwork: optional.string,
  tuning: optional.object,
  restMs: optional.number,
  offlineBlocks: optional.number,
  autoOfflineBlocks: optional.boolean,
  pinBlocks: optional.string,
  leakCollection: optional.string,
  probeAddresses: optional.string,
  holdDownProbe: optional.string,
  forgetAfterMs: optional.number,
  adopt: optional.boolean,
  alone: optional.boolean,
  bootId: optional.string,
  machine: optional.object,
  log: logSchema,
  reword: optional.function,
};

/** The keys that `tuning` accepts. */
const tuningNames: readonly string[] = [
  ...new Set([...Object.keys(defaultTuning), 'checkpointEntries', 'checkpointMs']),
];

/** Validates the options of `createAgent`. Codes: `bad-option`, `relative-path`. */
export function checkAgentOptions(options: AgentOptions): Result<unknown> {
  const checked = checkStrictOptions(options, optionSchemas);
  if (!checked.ok) return checked;
  const tuning = checkTuning(options);
  if (!tuning.ok) return tuning;
  const http = checkHttp(options);
  if (!http.ok) return http;
  const forgetAfter = checkForgetAfter(options);
  if (!forgetAfter.ok) return forgetAfter;
  const offline = checkOfflineBlocks(options);
  if (!offline.ok) return offline;
  const routing = checkRouting(options);
  if (!routing.ok) return routing;
  for (const name of [
    'probeAddresses',
    'holdDownProbe',
    'pinBlocks',
    'preserveSource',
    'dns',
  ] as const) {
    const mode = options[name] ?? 'off';
    if (mode !== 'on' && mode !== 'off')
      return refuse('bad-option', `${name} is "${mode}", but must be on or off.`);
  }
  const { forwarding = 'off', stateDir, runDir } = options;
  if (!['on', 'accept', 'off'].includes(forwarding))
    return refuse('bad-option', `forwarding is "${forwarding}", but must be on, accept or off.`);
  const state = checkAbsolute('stateDir', stateDir);
  return state.ok && runDir !== undefined ? checkAbsolute('runDir', runDir) : state;
}

function checkTuning({ tuning = {} }: AgentOptions): Result<unknown> {
  for (const [name, value] of Object.entries<unknown>(tuning)) {
    const isValid = value === undefined || (typeof value === 'number' && value >= 0);
    if (!isValid && tuningNames.includes(name))
      return refuse(
        'bad-option',
        `\`tuning.${name}\` must be a number, 0 or more, not ${quote(value)}`,
      );
  }
  return checkOptionNames(tuning, tuningNames, 'tuning');
}

function checkHttp({ http }: AgentOptions): Result<void> {
  if (http === undefined || Number(/^[^/]*:(\d+)$/.exec(http)?.[1]) <= 65_535) return ok(undefined);
  return refuse('bad-option', `http is "${http}", but must be HOST:PORT, such as 127.0.0.1:9710.`);
}

function checkRouting(options: AgentOptions): Result<void> {
  const { routes = 'none' } = options;
  if (!routeModes.includes(routes))
    return refuse(
      'bad-option',
      `routes is "${routes}", but must be one of ${routeModes.join(', ')}.`,
    );
  for (const [name, [min, max]] of Object.entries(routingLimits)) {
    const value = options[name as keyof typeof routingLimits] ?? min;
    if (!Number.isInteger(value) || value < min || value > max)
      return refuse(
        'bad-option',
        `${name} is ${value}, but must be a whole number from ${min} to ${max}.`,
      );
  }
  return checkNodeAddresses(options);
}

function checkNodeAddresses({ nodeAddresses = [] }: AgentOptions): Result<void> {
  for (const text of nodeAddresses) {
    const address = parseAddress(text);
    const expected = address.ok ? formatAddress(address.value) : 'an IP address, such as 192.0.2.1';
    if (!address.ok || text !== expected)
      return refuse('bad-option', `\`nodeAddresses\` has "${text}". Replace it with ${expected}.`);
  }
  return ok(undefined);
}

function checkOfflineBlocks({ offlineBlocks = 0, tuning }: AgentOptions): Result<void> {
  if (!Number.isInteger(offlineBlocks) || offlineBlocks < 0 || offlineBlocks > maxOfflineBlocks) {
    const message = `offlineBlocks is ${offlineBlocks}, but must be a whole number from 0 to ${maxOfflineBlocks}.`;
    return refuse('bad-option', message);
  }
  if (offlineBlocks === 0 || tuning?.forgetRestMs !== 0) return ok(undefined);
  return refuse(
    'bad-option',
    'offlineBlocks needs a hold-down, because offline blocks are usable for half of it. Set tuning.forgetRestMs above 0, or remove offlineBlocks.',
  );
}

function checkForgetAfter({ forgetAfterMs, tuning }: AgentOptions): Result<void> {
  const heartbeatMs = tuning?.heartbeatMs ?? defaultTuning.heartbeatMs;
  const problem = forgetAfterProblem(forgetAfterMs, heartbeatMs);
  return problem === undefined
    ? ok(undefined)
    : refuse('bad-option', `\`forgetAfterMs\` ${problem}.`);
}
