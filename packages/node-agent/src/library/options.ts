/** Checks all options of `openIpam` and `openRanges` before they change anything. */

import { resolve } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { checkPools, type Pool } from '@hedgerow/core/internal/pool';
import type { AgentOptions } from '../contract/agent.ts';
import type { IpamOptions } from '../contract/ipam.ts';
import { checkAgentOptions, logSchema } from '../member/setup/checkOptions.ts';
import { parseAgentAddress } from '../member/transport/agentAddress.ts';
import { withMultiaddrs } from '../support/hostPort.ts';
import {
  checkOptionNames,
  checkOptions,
  type OptionSchemas,
  optional,
  required,
} from '../support/options.ts';
import { withPublicCode } from './errors.ts';
import { type Invitation, parseInvitation } from './invitation.ts';
import { poolSpecOf } from './poolDefinition.ts';
import { type ReplicaList, replicaListOf } from './replicas/list.ts';
import type { LibraryRole } from './role.ts';
import { withoutUndefined } from './withoutUndefined.ts';

/** The parsed options. */
export interface Settings {
  readonly agent: AgentOptions;
  readonly role: LibraryRole;
  /** The option `pools`, as text. */
  readonly specs: readonly string[];
  readonly pools: readonly Pool[];
  readonly invitation: Invitation | undefined;
  readonly list: ReplicaList | undefined;
}

const optionSchemas: OptionSchemas<IpamOptions> = {
  stateDir: required.string,
  pools: optional.list,
  replicas: optional.strings,
  secret: optional.string,
  create: optional.boolean,
  join: optional.string,
  cluster: optional.string,
  signal: optional.signal,
  name: optional.string,
  zone: optional.string,
  listen: optional.strings,
  advertise: optional.strings,
  peers: optional.strings,
  api: optional.boolean,
  runDir: optional.string,
  http: optional.string,
  log: logSchema,
  tuning: optional.object,
  adopt: optional.boolean,
  alone: optional.boolean,
};

/**
 * Parses the options, and refuses unknown ones. `extraSchemas` admits further options of the agent. `callerOptions` names
 * those that the caller has taken out, so that a refusal lists them too.
 */
export function parseSettings(
  options: IpamOptions,
  parsePools: (specs: readonly string[]) => Result<readonly Pool[]>,
  extraSchemas: Partial<OptionSchemas<AgentOptions>> = {},
  callerOptions: readonly string[] = [],
): Result<Omit<Settings, 'role'>> {
  // The general check would quote the value.
  if (options?.secret !== undefined && typeof options.secret !== 'string')
    return refuse('bad-option', '`secret` must be a string.');
  const schemas = { ...optionSchemas, ...extraSchemas };
  const schemasCheck = checkOptions(options, schemas);
  if (!schemasCheck.ok) return schemasCheck;
  const namesCheck = checkOptionNames(options, [...Object.keys(schemas), ...callerOptions]);
  if (!namesCheck.ok) return namesCheck;
  const addresses = checkAddresses(options);
  if (!addresses.ok) return addresses;
  const {
    pools: definitions = [],
    join,
    create,
    replicas,
    secret,
    cluster,
    signal,
    tuning,
    ...agentFields
  } = withMultiaddrs(options);
  const agent = agentOptionsOf({
    ...withoutUndefined(agentFields),
    ...(tuning && { tuning: withoutUndefined(tuning) }),
  });
  if (!agent.ok) return agent;
  const specs: string[] = [];
  for (const spec of definitions.map(poolSpecOf)) {
    if (!spec.ok) return spec;
    specs.push(spec.value);
  }
  const pools = parsePools(specs);
  if (!pools.ok) return pools;
  const together = pools.value.length > 0 ? checkPools(pools.value) : pools;
  if (!together.ok) return withPublicCode(together, 'bad-pool');
  const list = replicaListOf(withMultiaddrs(options));
  if (!list.ok) return list;
  // Treat an empty `join` as absent. Templates pass an unset variable that way, and reopening needs no invitation.
  const invitation = join ? parseInvitation(join) : ok(undefined);
  if (!invitation.ok) return withPublicCode(invitation, 'cannot-join');
  return ok({
    agent: agent.value,
    specs,
    pools: pools.value,
    invitation: invitation.value,
    list: list.value,
  });
}

function agentOptionsOf(input: AgentOptions): Result<AgentOptions> {
  const { stateDir, runDir } = input;
  if (stateDir === '') return refuse('bad-option', '`stateDir` must not be empty.');
  const options = {
    ...input,
    stateDir: resolve(stateDir),
    ...(runDir && { runDir: resolve(runDir) }),
  };
  const checked = checkAgentOptions(options);
  return checked.ok ? ok(options) : checked;
}

function checkAddresses(options: IpamOptions): Result<void> {
  for (const name of ['listen', 'advertise', 'peers'] as const) {
    for (const address of options[name] ?? []) {
      try {
        withMultiaddrs({ [name]: [address] })[name]?.forEach(parseAgentAddress);
      } catch {
        return refuse(
          'bad-option',
          `\`${name}\` has "${address}", but needs HOST:PORT or a multiaddr, such as 192.0.2.1:4710, [fd00::1]:4710 or /ip4/192.0.2.1/tcp/4710.`,
        );
      }
    }
  }
  return ok(undefined);
}
