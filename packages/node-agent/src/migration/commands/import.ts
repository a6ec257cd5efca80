/** `hedgerow import`: running containers keep the addresses that another allocator gave them. */
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import { addAuthorityOptions } from '../../cli/authority.ts';
import { changePool } from '../../cli/commands/pools.ts';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { installFile } from '../../cli/installFile.ts';
import { collectRepeatedFlag } from '../../cli/options.ts';
import { printResult } from '../../cli/output.ts';
import { defaultEngineSocket } from '../../runtimes/docker/defaults.ts';
import type {
  CniNetwork,
  ImportPlan,
  ImportSite,
  ImportSource,
  Outcome,
  UndoResult,
} from '../import/index.ts';

const commandGroup = 'import';
const dryRunText = 'Nothing was changed. Add --yes to do this.';
/**
 * The pause before a refused import is planned again. A container that is being removed loses its lease a moment before
 * its interface.
 */
const replanDelayMs = 500;
/** On a busy host, each new plan can meet another such container. */
const maxReplans = 4;

interface Flags {
  readonly conf?: string;
  readonly ippools?: string;
  readonly subnet?: readonly string[];
  readonly network?: string;
  readonly engine?: string;
  readonly yes?: boolean;
  readonly partly?: boolean;
  readonly undo?: boolean;
  readonly force?: boolean;
  readonly ignoreNetwork?: readonly string[];
}

/** `hedgerow import host-local` */
const importHostLocal: CommandSpec = {
  group: commandGroup,
  usage: 'host-local',
  help: 'take over a CNI network from host-local on this host; running containers keep their addresses',
  setUp: (command) => {
    addCniOptions(command).option(
      '--subnet <cidr>',
      "this host's subnet, where the file has none (flannel, Calico's usePodCidr); repeat it for a second family",
      collectRepeatedFlag,
    );
  },
  run: (context) => importCni(context, 'host-local'),
};

/** `hedgerow import whereabouts` */
const importWhereabouts: CommandSpec = {
  group: commandGroup,
  usage: 'whereabouts',
  help: 'take over a CNI network from whereabouts on this host; running pods keep their addresses',
  setUp: (command) => {
    const help = 'the output of `kubectl get ippools.whereabouts.cni.cncf.io -A -o json`';
    addCniOptions(command).option('--ippools <file>', help);
  },
  run: (context) => importCni(context, 'whereabouts'),
};

/** `hedgerow import docker` */
const importDocker: CommandSpec = {
  group: commandGroup,
  usage: 'docker',
  help: "keep Hedgerow out of a Docker network's addresses until that network is removed; run it again afterwards",
  setUp: (command) => {
    addImportOptions(command)
      .option('--network <name>', 'the Docker network')
      .option('--engine <path>', "socket of Docker's API", defaultEngineSocket);
    addAuthorityOptions(command);
  },
  async run(context) {
    const { network, engine = defaultEngineSocket, undo } = context.command.opts<Flags>();
    if (network === undefined)
      return refuse('usage', 'Name the network with --network, as `docker network ls` lists it.');
    const { dockerSource, undoDocker } = await import('../import/index.ts');
    const site = await createImportSite(context);
    if (!undo) return runImport(context, site, dockerSource(site, engine, network));
    return printUndoResult(context, await undoDocker(site, network, undoOptions(context)));
  },
};

function addCniOptions(command: Command): Command {
  return addImportOptions(command)
    .option(
      '--conf <file>',
      "the network's file in /etc/cni/net.d, or a NetworkAttachmentDefinition",
    )
    .option('--network <name>', "the network's name, where the file has none or several");
}

function addImportOptions(command: Command): Command {
  return command
    .option('--yes', 'make the changes; without it, only show them')
    .option(
      '--partly',
      'proceed despite refusals: fence refused addresses, and leave a refused file unchanged',
    )
    .option(
      '--ignore-network <name>',
      'confirm that this other network, which import names, does not allocate in the fenced range; repeatable',
      collectRepeatedFlag,
    )
    .option('--undo', 'return the network to the old allocator on this host')
    .option(
      '--force',
      "with --undo: confirm that the old allocator knows the other hosts' addresses in its range",
    );
}

async function importCni(
  context: CommandContext,
  allocator: CniNetwork['allocator'],
): Promise<Result<unknown>> {
  const { conf, ippools, subnet, network: name, undo } = context.command.opts<Flags>();
  if (conf === undefined) return refuse('usage', "Name the network's file with --conf.");
  const originalConfPath = conf.replace(/(\.before-hedgerow)+$/, '');
  if (originalConfPath !== conf) {
    return refuse(
      'usage',
      `${conf} is the backup that an import made, and --undo needs it unchanged. Use --conf ${originalConfPath}. Nothing was changed.`,
    );
  }
  const network = { allocator, conf, options: { ippools, subnets: subnet, name } };
  const { cniSource, undoNetwork } = await import('../import/index.ts');
  const site = await createImportSite(context);
  if (!undo) return runImport(context, site, cniSource(site, network));
  return printUndoResult(context, await undoNetwork(site, network, undoOptions(context)));
}

async function createImportSite({ config, command }: CommandContext): Promise<ImportSite> {
  const { openAllocator } = await import('../../containers/allocator/index.ts');
  return {
    runDir: config.run,
    stateDir: config.state,
    ignoredNetworks: command.opts<Flags>().ignoreNetwork,
    allocatorOf: (network) => openAllocator({ network, runDir: config.run, isAdopting: true }),
    installFile,
  };
}

async function runImport(
  context: CommandContext,
  site: ImportSite,
  source: ImportSource,
): Promise<Result<unknown>> {
  const { yes, partly, force } = context.command.opts<Flags>();
  if (force) return refuse('usage', '--force only applies to --undo. Did you mean --partly?');
  const { planText, countRefusals, applyImport, withRemoteDuplicates } = await import(
    '../import/index.ts'
  );
  const localPlan = await settledPlan(source);
  if (!localPlan.ok) return localPlan;
  const plan = await withRemoteDuplicates(site, localPlan.value);
  const refusalCount = partly ? 0 : countRefusals(plan);
  const problemsText = refusalCount === 1 ? 'the problem' : `the ${refusalCount} problems`;
  const refusal = `Nothing was changed. Resolve ${problemsText} marked REFUSE, or add --partly to do the rest.`;
  const lastLine = refusalCount > 0 ? `${refusal} Then add --yes.` : dryRunText;
  if (!yes) return printResult(context, plan, (each) => `${planText(each)}\n${lastLine}`);
  if (refusalCount > 0) {
    context.io.err(planText(plan));
    return refuse('refused', refusal);
  }
  const excluded = await applyExclusions(context, plan);
  const importOutcome = excluded.ok ? await applyImport(site, source, plan) : excluded;
  if (!importOutcome.ok) return importOutcome;
  const { conf } = context.command.opts<Flags>();
  return printResult(context, importOutcome.value, (each) =>
    [
      planText(each),
      nextStepText(source, each),
      ...(each.isComplete ? unreadConfWarning(conf) : []),
    ].join('\n'),
  );
}

/** Warns if runtimes do not read this network file by default. The import cannot tell which file is really in use. */
function unreadConfWarning(conf: string | undefined): readonly string[] {
  if (conf === undefined) return [];
  const isDefaultLocation =
    dirname(resolve(conf)).endsWith('/net.d') && /\.(conf|conflist|json)$/.test(conf);
  if (isDefaultLocation) return [];
  return [
    `Runtimes do not read ${conf} by default. If it is a copy or a NetworkAttachmentDefinition, install or apply it ` +
      'before the migration ends: until then the old allocator still allocates.',
  ];
}

/** Excludes gateways and auxiliary addresses from their pools, which takes the key of an authority. */
async function applyExclusions(
  context: CommandContext,
  { exclusions }: ImportPlan,
): Promise<Result<unknown>> {
  for (const pool of new Set(exclusions.map((each) => each.pool))) {
    const changes = exclusions
      .filter((each) => each.pool === pool)
      .map(({ address }) => `exclude+=${address}`);
    const changed = await changePool(context, pool, changes);
    if (changed.ok) continue;
    if (changed.error.code !== 'key-missing') return changed;
    return refuse(
      'refused',
      `Pool ${pool} must exclude the network's gateway and auxiliary addresses, and this host has no authority key. Run ` +
        `"hedgerow pool set ${pool} ${changes.join(' ')}" where the key is, then run this command again.`,
    );
  }
  return ok(undefined);
}

/** Describes the state after the import, and the operator's next step. */
function nextStepText(source: ImportSource, outcome: Outcome): string {
  const { isComplete, manualStep, objections, fenced, ended } = outcome;
  if (!isComplete && objections.length === 0 && manualStep === undefined) {
    return (
      'Not finished: this network is imported, but the migration cannot end while another one may allocate in its range.\n' +
      'Import each network that a WARNING names, then run this command again. For one that no longer allocates there, add --ignore-network NAME.'
    );
  }
  if (!isComplete) {
    const todo =
      objections.length > 0
        ? "Resolve the refusals, or edit the network's file yourself"
        : manualStep;
    return `Not finished: the old allocator is still in use, and Hedgerow stays out of its range.\n${todo}, then run this command again.`;
  }
  const restrictionText =
    source.ranges === 'per-node'
      ? 'Each imported host allocates only in its own former range'
      : 'No host allocates in the old range';
  return [
    'Done: no container was restarted.',
    ...fenced.map(
      (pool) =>
        `${restrictionText} until the migration ends. When every host has imported, run "hedgerow migration end ${pool}".`,
    ),
    ...ended.map(
      (pool) =>
        `The migration of pool ${pool} has ended, because this is the only host and no other machine is known to have an address. ` +
        `If other machines still use whereabouts in this range, run "hedgerow migration begin ${pool}" now.`,
    ),
  ].join('\n');
}

function undoOptions({ command }: CommandContext): { shouldApply: boolean; isForced: boolean } {
  const { yes = false, force = false } = command.opts<Flags>();
  return { shouldApply: yes, isForced: force };
}

function printUndoResult(context: CommandContext, undoResult: Result<UndoResult>): Result<unknown> {
  if (!undoResult.ok) return undoResult;
  const doneText =
    "Done: no container was restarted. Hedgerow stays out of the old allocator's range.";
  return printResult(context, undoResult.value, ({ held, folder, notes }) =>
    [
      ...(folder === undefined ? [] : [`Leases in ${folder}:`]),
      ...held.map((each) => `  return  ${each.address}  ${each.container}:${each.interface}`),
      ...notes.map((note) => `  note    ${note}`),
      undoOptions(context).shouldApply ? doneText : dryRunText,
    ].join('\n'),
  );
}

/** The commands of this file, in the order of the help. */
export const importCommands: readonly CommandSpec[] = [
  importHostLocal,
  importWhereabouts,
  importDocker,
];

/** Plans the import, and again for as long as a refusal may come from a container that is being removed. */
async function settledPlan(source: ImportSource): ReturnType<ImportSource['plan']> {
  for (let replans = 0; ; replans++) {
    const plan = await source.plan();
    const isRefused = plan.ok && plan.value.steps.some(({ state }) => state === 'refused');
    if (!isRefused || replans === maxReplans) return plan;
    await sleep(replanDelayMs);
  }
}
