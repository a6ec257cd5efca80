/** `hedgerow init`: a new cluster. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { rangeWarnings } from '@hedgerow/core/internal/book';
import type { Founder } from '@hedgerow/core/internal/membership';
import { checkPools, type Pool, parseNewPools, poolWarnings } from '@hedgerow/core/internal/pool';
import type { Command } from 'commander';
import { parse as parseYaml, YAMLParseError } from 'yaml';
import {
  capacityWarnings,
  hostWarnings,
  strandedAddressNotes,
} from '../../containers/commands/poolWarnings.ts';
import type { AgentKey } from '../../member/identity/keys/index.ts';
import type { Founded } from '../../member/index.ts';
import { refuseEphemeralFounder } from '../../member/wording/ephemeral.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';
import { addAuthorityOptions, getPassphrase, readKeyFromStream } from '../authority.ts';
import { initOptions, nodeOptions } from '../config/index.ts';
import { detectEnvironment, startAdvice } from '../environment.ts';
import { withFlagNames } from '../flagNames.ts';
import { printResult } from '../output.ts';
import type { CallerContext, CommandContext, CommandSpec } from './types.ts';

/** `hedgerow init` creates a cluster and describes it, with a join token as the last line. */
export const init: CommandSpec = {
  usage: 'init',
  help: 'create a cluster on this host',
  options: [...initOptions, ...nodeOptions],
  setUp: (command) => {
    addAuthorityOptions(
      command.option(
        '--migrating',
        'another allocator still uses the pools: fence them until `migration end`',
      ),
      'where to write the authority key (default: authority.key in the state directory)',
    );
    addIgnoreLiveOption(command);
  },
  async run(context) {
    const { migrating = false } = context.command.opts<{ migrating?: boolean }>();
    if (context.io.env['HEDGEROW_TOKEN'])
      context.io.err(
        'warning: "init" ignores HEDGEROW_TOKEN and creates a new cluster. "hedgerow join" uses the token.',
      );
    const founded = await foundCluster(context, {
      migrating,
      readKey: () => readAuthorityKeyChoice(context),
    });
    if (!founded.ok) return founded;
    return printResult(context, founded.value, (cluster) => newClusterText(context, cluster));
  },
};

/** The authority key of a new cluster. By default, a new one is written to the state directory. */
interface AuthorityKeyChoice {
  readonly authorityKey?: string;
  readonly passphrase?: string;
  readonly signer?: AgentKey;
}

interface FoundingOptions {
  readonly migrating?: boolean;
  /** True if the caller never shows the first token, which `token ls` then does not list. */
  readonly discardsToken?: boolean;
  /** True if `up` is the caller, and goes on to start an agent that writes this host's routes. */
  readonly isForUp?: boolean;
  /** Reads the authority key. It may prompt, so it is called only after the other checks have passed. */
  readonly readKey?: () => Promise<Result<AuthorityKeyChoice>>;
}

/** Creates the cluster of `config.newCluster` and its first token. Prints only warnings and notes. */
export async function foundCluster(
  context: CallerContext,
  {
    migrating = false,
    discardsToken = false,
    isForUp = false,
    readKey = async () => ok({}),
  }: FoundingOptions = {},
): Promise<Result<Founded & { readonly token: string }>> {
  const { config, io } = context;
  if (config.ephemeral) return refuseEphemeralFounder('run "hedgerow join TOKEN"');
  const { cluster, members, authorities, ...input } = config.newCluster;
  const pools = parsePools(input.pools);
  if (!pools.ok) return pools;
  const founders = readFounders(input.founders);
  if (!founders.ok) return founders;
  // Imported on demand, so that commands which only query the agent start fast.
  const { initWithKey } = await import('../../member/index.ts');
  const { tokenWarnings } = await import('../../member/identity/token/index.ts');
  const { firstToken } = await import('../firstToken.ts');
  const { checkBeforeInit, skipsLiveAddressCheck } = await import(
    '../../containers/commands/earlierCluster.ts'
  );
  const { checkFirstPoolsAvoidLan, checkFirstPoolsUnused } = await import(
    '../../containers/commands/firstPools.ts'
  );
  const precheck = checkBeforeInit(context, pools.value);
  if (!precheck.ok) return precheck;
  const lanCheck = await checkFirstPoolsAvoidLan(pools.value);
  if (!lanCheck.ok) return lanCheck;
  const isUnchecked = migrating || skipsLiveAddressCheck(context);
  const liveCheck = isUnchecked ? ok([]) : await checkFirstPoolsUnused(pools.value);
  if (!liveCheck.ok) return liveCheck;
  const key = await readKey();
  if (!key.ok) return key;
  const { signer, ...keyFile } = key.value;
  const initialized = initWithKey(
    {
      stateDir: config.state,
      cluster,
      pools: pools.value,
      founders: founders.value,
      authorities,
      isMigrating: migrating,
      ...keyFile,
    },
    signer,
  );
  if (!initialized.ok) return initialized;
  const token = firstToken(config, pools.value, Date.now(), { isDiscarded: discardsToken });
  if (!token.ok) return token;
  const warnings = [
    ...poolWarnings(pools.value),
    ...pools.value.flatMap(rangeWarnings),
    ...capacityWarnings(pools.value, members),
    ...(await hostWarnings(pools.value, migrating, isForUp)),
    ...liveCheck.value,
    ...tokenWarnings(token.value).map(withFlagNames),
  ];
  for (const warning of warnings) io.err(`warning: ${warning}`);
  for (const note of strandedAddressNotes(pools.value)) io.err(`note: ${note}`);
  return ok({ ...initialized.value, token: token.value });
}

async function readAuthorityKeyChoice(
  context: CommandContext,
): Promise<Result<AuthorityKeyChoice>> {
  const { authorityKey } = context.command.opts<{ authorityKey?: string }>();
  if (authorityKey === undefined) return ok({});
  const keyFromStream = await readKeyFromStream(context);
  if (keyFromStream?.ok === false) return keyFromStream;
  if (keyFromStream) return ok({ authorityKey, signer: keyFromStream.value });
  const passphrase = await getPassphrase(context, authorityKey);
  if (!passphrase.ok) return passphrase;
  if (passphrase.value === undefined) return ok({ authorityKey });
  return ok({ authorityKey, passphrase: passphrase.value });
}

/** Adds the flag that turns off the check for containers that still have addresses of an earlier cluster. */
export function addIgnoreLiveOption(command: Command): void {
  command.option(
    '--ignore-live-addresses',
    'proceed although containers still have addresses from an earlier cluster or allocator; unsafe if this cluster can allocate them',
  );
}

/** Describes the new cluster. The join token is the last line, so that a script can find it. */
function newClusterText(
  { config, command, io }: CommandContext,
  { member, network, authorityKey, token }: Founded & { readonly token: string },
): string {
  const { start, routes } = startAdvice(command, detectEnvironment(io.env));
  return `Created a new cluster. This is its first host.
  member   ${member}
  cluster  ${network}
  state    ${config.state}

Keep ${authorityKey === '-' ? 'the key' : authorityKey} in a safe place, off this machine: this authority key controls membership. You need it to
revoke hosts, to add and change pools, and to admit or forget hosts when no operator is left.

Start this host:           ${start}
                           ${routes}
Add two more operators:    hedgerow token create --role operator --uses 2, so that the cluster outlives this host
Add others within 24 h:    hedgerow join TOKEN, with the token on the next line (keep it secret)
${token}`;
}

/** A genesis holds no more pools. Checking that first saves comparing thousands of them in pairs. */
const maxFirstPools = 256;

/** The pools of a new cluster, as people write them. Codes: `usage`, `bad-pool`, `pools-overlap`. */
export function parsePools(specs: readonly string[]): Result<readonly Pool[]> {
  if (specs.length === 0) {
    return refuse(
      'usage',
      'A cluster needs an address pool. Add one with --pool NAME=CIDR, as in --pool default=10.244.0.0/16.',
    );
  }
  if (specs.length > maxFirstPools)
    return refuse('usage', `A new cluster takes at most ${maxFirstPools} pools. Name fewer.`);
  const pools = parseNewPools(specs);
  return pools.ok ? checkPools(pools.value) : pools;
}

function readFounders(file: string | undefined): Result<readonly Founder[]> {
  if (file === undefined) return ok([]);
  try {
    // Check only that the file holds a list. The founders' fields are validated when the genesis is created.
    const founders: unknown = parseYaml(readInputText(file, 'founders file'));
    if (Array.isArray(founders)) return ok(founders as readonly Founder[]);
    return refuse('founders', `${file} must be a list of {member, prefixes: [{pool, prefix}]}.`);
  } catch (error) {
    return refuse('founders', `Cannot read the founders in ${file}: ${readErrorText(error)}.`);
  }
}

/** Describes a failure to read the file, or to parse it as YAML. */
function readErrorText(error: unknown): string {
  return error instanceof YAMLParseError
    ? `it is not YAML: ${error.message}`
    : fileErrorText(error);
}
