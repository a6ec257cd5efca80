/** `hedgerow migration`: the fence that keeps Hedgerow away from addresses of another allocator. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import { callAgent } from '../../api/index.ts';
import { printAnswer } from '../../cli/agentCalls.ts';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { printResult } from '../../cli/output.ts';
import type { MigrationReport, MigrationStep } from '../../contract/migrations.ts';
import { migrationsText, migrationText } from './migrationText.ts';

const commandGroup = 'migration';

/** `hedgerow migration status` */
const migrationStatus: CommandSpec = {
  group: commandGroup,
  usage: 'status',
  help: 'show what is fenced in each pool, why, and what is left to do',
  run: (context) =>
    printAnswer(context, callAgent(context.config.run, 'GET /v1/migrations'), migrationsText),
};

/** `hedgerow migration begin` */
const migrationBegin: CommandSpec = {
  group: commandGroup,
  usage: 'begin <pool>',
  help: 'fence a pool on all hosts before the first import; a pool that is in use needs an operator',
  setUp: (command) => {
    command.option(
      '--range <cidr...>',
      'what the old allocator may allocate (default: the whole pool)',
    );
  },
  run(context) {
    const { range } = context.command.opts<{ range?: readonly string[] }>();
    const pool = context.command.args[0] ?? '';
    return runMigrationStep(context, {
      pool,
      step: 'begin',
      ...(range === undefined ? {} : { range }),
    });
  },
};

/** `hedgerow migration end` */
const migrationEnd: CommandSpec = {
  group: commandGroup,
  usage: 'end [pool]',
  help: 'lift the fence on all hosts, once no machine uses the old allocator; run it on an operator',
  setUp: (command) => {
    command
      .option(
        '--force',
        'proceed even if some hosts have not imported, because they never used the old allocator',
      )
      .option(
        '--abandon',
        'proceed even if an import is unfinished or undone: duplicates addresses if the old allocator still runs',
      )
      .option(
        '--ignore-blind',
        'proceed even if some hosts cannot inspect all their containers, or do not answer',
      );
  },
  async run(context) {
    const {
      force = false,
      abandon = false,
      ...otherFlags
    } = context.command.opts<{
      force?: boolean;
      abandon?: boolean;
      ignoreBlind?: boolean;
    }>();
    const [poolArgument] = context.command.args;
    const pool =
      poolArgument === undefined ? await defaultMigrationPool(context) : ok(poolArgument);
    const flags = { force, abandon, ...(otherFlags.ignoreBlind && { ignoreBlind: true }) };
    return pool.ok ? runMigrationStep(context, { pool: pool.value, step: 'end', ...flags }) : pool;
  },
};

/** `hedgerow migration release` */
const migrationRelease: CommandSpec = {
  group: commandGroup,
  usage: 'release <address...>',
  help: 'stop fencing held addresses of this host; their old containers must have ended',
  async run(context) {
    const migrations = await callAgent(context.config.run, 'GET /v1/migrations');
    if (!migrations.ok) return migrations;
    const byPool = new Map<string, string[]>();
    for (const text of context.command.args) {
      const parsed = parseAddress(text);
      if (!parsed.ok) return refuse('address', parsed.error.message);
      const address = formatAddress(parsed.value);
      const holdingMigration = migrations.value.find(({ members }) =>
        members[0]?.held.includes(address),
      );
      if (holdingMigration === undefined) return refuseNotHeld(address);
      byPool.set(holdingMigration.pool, [...(byPool.get(holdingMigration.pool) ?? []), address]);
    }
    const reports: MigrationReport[] = [];
    for (const [pool, held] of byPool) {
      const step: MigrationStep = { pool, step: 'release', held };
      const released = await callAgent(context.config.run, 'POST /v1/migrations', step);
      if (!released.ok) return released;
      reports.push(released.value);
    }
    return printResult(context, reports, migrationsText);
  },
};

function refuseNotHeld(address: string): Result<never> {
  return refuse(
    'address',
    `This host does not hold ${address}. "hedgerow migration status" shows which host does. Nothing was changed.`,
  );
}

function runMigrationStep(context: CommandContext, step: MigrationStep): Promise<Result<unknown>> {
  return printAnswer(
    context,
    callAgent(context.config.run, 'POST /v1/migrations', step),
    migrationText,
  );
}

/**
 * Chooses the pool for a `migration end` that names none: the only pool with fenced addresses, or else the only one
 * that had a migration.
 */
async function defaultMigrationPool({ config }: CommandContext): Promise<Result<string>> {
  const all = await callAgent(config.run, 'GET /v1/migrations');
  if (!all.ok) return all;
  const fencedMigrations = all.value.filter(
    (each) => each.state === 'open' || each.fencedAddresses > 0,
  );
  const [first, ...others] = (fencedMigrations.length > 0 ? fencedMigrations : all.value).map(
    ({ pool }) => pool,
  );
  if (first === undefined) return refuse('not-migrating', 'No pool has a migration.');
  if (others.length === 0) return ok(first);
  return refuse('usage', `Name the pool: ${[first, ...others].join(' or ')}.`);
}

/** The commands of this file, in the order of the help. */
export const migrationCommands: readonly CommandSpec[] = [
  migrationStatus,
  migrationBegin,
  migrationEnd,
  migrationRelease,
];
