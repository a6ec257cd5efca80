/** `hedgerow import 623671a` converts a cluster of release 0.1.0 to this version while its containers run. */

import { accessSync, constants } from 'node:fs';
import { dirname } from 'node:path';
import { type Result, refuse } from '@hedgerow/core';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { nodeOptions } from '../../cli/config/index.ts';
import { withFlagNames } from '../../cli/flagNames.ts';
import { installFile } from '../../cli/installFile.ts';
import {
  addTokenOptions,
  addWaitOption,
  joinWithRetries,
  parseWaitOption,
  readTokenInput,
} from '../../cli/joining.ts';
import { printResult } from '../../cli/output.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { plural } from '../../support/text.ts';
import type {
  ExportPlan,
  ImportedNode,
  NodeDirectories,
  NodeExport,
  SpaceDivision,
} from '../releaseV010/index.ts';

interface Flags {
  readonly export?: string;
  readonly found?: readonly string[];
  readonly gone?: readonly string[];
  readonly tokenFile?: string;
  readonly yes?: boolean;
}

const stepsHelp = `1. On every host, with its agent stopped:   hedgerow import 623671a --export HOST.json --yes
2. On one host, with all those files:       hedgerow import 623671a --found *.json --yes
3. Start its agent. On every other host:    hedgerow import 623671a TOKEN --yes`;

const dryRunText = 'Nothing was changed: add --yes to run this step.';

/** `hedgerow import 623671a` converts a cluster of release 0.1.0. Each of its three steps may be repeated. */
export const importV010: CommandSpec = {
  group: 'import',
  usage: '623671a [token]',
  help: 'upgrade a cluster of the release 623671a: --export on every host, --found on one, then the token on the others',
  options: nodeOptions,
  setUp: (command) => {
    command
      .option(
        '--export <file>',
        'step 1: retire the old agent of this host, and write what it owns to this file',
      )
      .option(
        '--found <file...>',
        'step 2: found the new cluster from the exports of all hosts, and print a token',
      )
      .option(
        '--gone <host...>',
        'with --found: these hosts have no export because they are permanently off',
      )
      .option('--yes', 'run the step; without this option it is only checked');
    addTokenOptions(command);
    addWaitOption(command);
  },
  async run(context) {
    const { export: file, found, gone, tokenFile } = context.command.opts<Flags>();
    const chosenSteps = [file, found, context.command.args[0] ?? tokenFile].filter(
      (each) => each !== undefined,
    );
    if (chosenSteps.length !== 1)
      return refuse('usage', `Name one of the three steps:\n${stepsHelp}`);
    if (gone !== undefined && found === undefined)
      return refuse('usage', '--gone goes with --found.');
    const { isAlreadyImported } = await import('../releaseV010/index.ts');
    if (isAlreadyImported(context.config.state)) return printAlreadyImported(context);
    if (file !== undefined) return runExportStep(context, file);
    return found === undefined ? runJoinStep(context) : runFoundingStep(context, found, gone ?? []);
  },
};

function nodeDirectories({ config }: CommandContext): NodeDirectories {
  return { stateDir: config.state, runDir: config.run };
}

function isDryRun({ command }: CommandContext): boolean {
  return command.opts<Flags>().yes !== true;
}

function printAlreadyImported(context: CommandContext): Result<unknown> {
  const message =
    'This host is imported already. Start its agent with the options that it had, unless it runs; ' +
    '"hedgerow token create" then makes a token for the other hosts. Nothing was changed.';
  return printResult(context, { changed: false, message }, (result) => result.message);
}

async function runExportStep(context: CommandContext, file: string): Promise<Result<unknown>> {
  const { exportNode } = await import('../releaseV010/index.ts');
  try {
    accessSync(dirname(file), constants.W_OK);
  } catch (error) {
    return refuse('usage', `Cannot write ${file}: ${fileErrorText(error)}. Nothing was changed.`);
  }
  const plan = await exportNode(nodeDirectories(context), isDryRun(context));
  if (!plan.ok) return plan;
  const answer = { ...plan.value, changed: !isDryRun(context) };
  if (isDryRun(context))
    return printResult(context, answer, (each) => `${exportText(each)}\n${dryRunText}`);
  const text = `${JSON.stringify(plan.value.exported, undefined, 2)}\n`;
  const placed = installFile(file, Buffer.from(text), 0o644);
  if (!placed.ok)
    return refuse(
      'export',
      `${placed.error.message} The host is retired; run the command again with another file.`,
    );
  const nextStepText = `Wrote ${file}. When every host has its export, run on one of them: hedgerow import 623671a --found FILE... --yes`;
  return printResult(context, answer, (each) => `${exportText(each)}\n${nextStepText}`);
}

function exportText({ exported, addresses }: ExportPlan): string {
  const { name, member, cluster, blocks, members } = exported;
  const others = members.filter((each) => !each.isGone && each.member !== member);
  return `${name || member} of the cluster ${cluster}: ${usageText(addresses, blocks.length)}.
Other hosts: ${others.map((each) => each.name || each.member).join(', ') || 'none'}.
After the export, no agent of 623671a starts on this host again, and only the plugin of this version works here.`;
}

async function runFoundingStep(
  context: CommandContext,
  files: readonly string[],
  gone: readonly string[],
): Promise<Result<unknown>> {
  const { divideSpace, foundClusterFromExports, readExport } = await import(
    '../releaseV010/index.ts'
  );
  const exports: NodeExport[] = [];
  for (const file of files) {
    const read = readExport(file);
    if (!read.ok) return read;
    exports.push(read.value);
  }
  const division = divideSpace(exports, gone);
  if (!division.ok) return division;
  const node = await foundClusterFromExports(
    nodeDirectories(context),
    division.value,
    isDryRun(context),
  );
  if (!node.ok) return node;
  const answer = { ...division.value, ...node.value, changed: !isDryRun(context) };
  if (isDryRun(context))
    return printResult(context, answer, (each) => `${divisionText(each)}\n${dryRunText}`);
  const { firstToken } = await import('../../cli/firstToken.ts');
  const { authorityKeyPath } = await import('../../member/index.ts');
  const token = firstToken(context.config, division.value.pools, Date.now());
  if (!token.ok) return token;
  const { tokenWarnings } = await import('../../member/identity/token/index.ts');
  for (const warning of tokenWarnings(token.value).map(withFlagNames))
    context.io.err(`warning: ${warning}`);
  const authorityKey = authorityKeyPath(context.config.state);
  return printResult(
    context,
    { ...answer, authorityKey, token: token.value },
    (each) => `${divisionText(each)}
${importedText(each)}
Keep ${authorityKey} in a safe place, off this machine: it admits and revokes hosts.
Then, on every other host within 24 h: hedgerow import 623671a TOKEN --yes, with the token on the next line (keep it secret)
${each.token}`,
  );
}

function divisionText({ cluster, founders, unclaimed }: SpaceDivision): string {
  const prefixesText = (parts: SpaceDivision['unclaimed']): string =>
    parts.map(({ prefix }) => prefix).join(' ') || 'nothing';
  const lines = founders.map(
    ({ name, member, prefixes }) => `  ${name || member}: ${prefixesText(prefixes)}`,
  );
  const heir = founders[0]?.name || founders[0]?.member;
  const holdDownText = `No export names ${prefixesText(unclaimed)}. ${heir} allocates from it after the hold-down (--hold-down, default 24 h).`;
  return [
    `Founders of the new cluster ${cluster}:`,
    ...lines,
    ...(unclaimed.length > 0 ? [holdDownText] : []),
  ].join('\n');
}

async function runJoinStep(context: CommandContext): Promise<Result<unknown>> {
  const { command, io } = context;
  const waitMs = parseWaitOption(command);
  if (!waitMs.ok) return waitMs;
  const { joinAsFounder } = await import('../releaseV010/index.ts');
  const { decodeToken } = await import('../../member/identity/token/index.ts');
  const node = await joinWithRetries({
    token: () => readTokenInput(command, io),
    isFile: command.opts<Flags>().tokenFile !== undefined,
    join: async (token) => {
      const read = decodeToken(token);
      return read.ok ? joinAsFounder(nodeDirectories(context), token, isDryRun(context)) : read;
    },
    onFirstRetry: (why) => io.err(`Cannot join yet, retrying: ${why}`),
    waitMs: waitMs.value,
  });
  if (!node.ok) return node;
  return printResult(context, { ...node.value, changed: !isDryRun(context) }, (each) =>
    isDryRun(context)
      ? `${each.name || each.member} is ready to join.\n${dryRunText}`
      : importedText(each),
  );
}

function importedText({ name, member, addresses, blocks }: ImportedNode): string {
  return `${name || member} is imported, with ${usageText(addresses, blocks)}.
Start its agent as before, with all the options that it had.`;
}

function usageText(addresses: number, blocks: number): string {
  return `${plural(addresses, 'live address')} in ${plural(blocks, 'block')}`;
}
