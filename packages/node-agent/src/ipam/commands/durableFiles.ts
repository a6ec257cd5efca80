/** `hedgerow addr export` and `addr import`: files of durable allocations. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent, sendImport } from '../../api/index.ts';
import { printAnswer } from '../../cli/agentCalls.ts';
import type { CommandSpec } from '../../cli/commands/types.ts';
import type { Io } from '../../cli/io.ts';
import { collectRepeatedFlag } from '../../cli/options.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputBytes } from '../../support/inputFile.ts';
import { plural } from '../../support/text.ts';
import { decodeFile } from '../files/formats/decode.ts';
import { type Columns, fields } from '../files/formats/rows.ts';

interface ExportFlags {
  readonly format: string;
  readonly pool?: string[];
  readonly allowStale?: boolean;
  readonly discarded?: boolean;
}

const addrExportCommand: CommandSpec = {
  group: 'addr',
  usage: 'export',
  help: 'print the durable addresses of this host and of all durable=only pools, for a backup or a spreadsheet',
  setUp: (command) => {
    command
      .option('--format <format>', 'json or csv', 'json')
      .option('--pool <name>', 'export only this pool; repeatable', collectRepeatedFlag)
      .option(
        '--discarded',
        'print the names that this host discarded when its history lost a fork',
      )
      .option(
        '--allow-stale',
        "without a quorum, print this host's copy, which may lack recent changes",
      );
  },
  run: async ({ command, config, io }) => {
    const { format, pool, allowStale, discarded } = command.opts<ExportFlags>();
    if (format !== 'json' && format !== 'csv')
      return refuse('usage', `--format takes json or csv, not "${format}".`);
    if (format === 'csv' && config.json)
      return refuse('usage', 'Use either --json or --format csv.');
    const file = await callAgent(config.run, 'POST /v1/durable/export', {
      format,
      pools: pool,
      allowStale,
      discarded,
    });
    if (file.ok) (io.printVerbatim ?? io.out)(file.value.data.trimEnd());
    return file;
  },
};

interface ImportFlags {
  readonly pool?: string[];
  readonly adopt?: boolean;
  readonly dryRun?: boolean;
  readonly encoding?: string;
  readonly complete?: boolean;
  readonly column?: string[];
}

const addrImportCommand: CommandSpec = {
  group: 'addr',
  usage: 'import <file>',
  help: 'allocate the durable addresses of a JSON or CSV file ("-" for standard input), unless any row conflicts; safe to repeat',
  setUp: (command) => {
    command
      .option(
        '--pool <name>',
        'refuse addresses outside this pool; repeatable',
        collectRepeatedFlag,
      )
      .option('--adopt', 'confirm that the named devices already use these addresses')
      .option(
        '--complete',
        'after a restore or a lost majority, confirm that no other name is missing, and resume allocation',
      )
      .option('--no-complete', 'do not resume allocation (default)')
      .option(
        '--column <field=title>',
        'read the name, address, pool or value from this column, as in "name=DNS name"; repeatable',
        collectRepeatedFlag,
      )
      .option('--dry-run', 'report conflicts, and change nothing')
      .option(
        '--encoding <name>',
        'the encoding of a file that is not Unicode, such as windows-1252',
      );
  },
  run: async (context) => {
    const { command, config, io } = context;
    const { pool, adopt, dryRun, encoding, complete, column } = command.opts<ImportFlags>();
    const columns = column ? parseColumns(column) : ok(undefined);
    if (!columns.ok) return columns;
    const bytes = await readImportFile(command.args[0] ?? '', io);
    if (!bytes.ok) return bytes;
    const text = decodeFile(bytes.value, encoding);
    if (!text.ok) return text;
    const options = { pools: pool, adopt, dryRun, complete, columns: columns.value };
    return printAnswer(
      context,
      sendImport(config.run, text.value, options),
      ({ added, unchanged, unverified }) =>
        `${dryRun ? 'would import' : 'imported'} ${plural(added, 'address')}; ${unchanged} unchanged${unverified ? stillUnverifiedNote : ''}`,
    );
  },
};

const stillUnverifiedNote =
  '\nAutomatic allocation is suspended, because devices that this file lacks may use addresses that seem free. If no other name is missing, repeat the import with --complete.';

function parseColumns(choices: readonly string[]): Result<Columns> {
  const columns: Record<string, string> = {};
  for (const choice of choices) {
    const field = fields.find((each) => choice.startsWith(`${each}=`));
    if (field === undefined)
      return refuse(
        'usage',
        `--column takes FIELD=TITLE, not "${choice}". The fields are: ${fields.join(', ')}.`,
      );
    if (field in columns) return refuse('usage', `Pass --column only once for the ${field}.`);
    columns[field] = choice.slice(field.length + 1);
  }
  return ok(columns);
}

async function readImportFile(path: string, { readPiped }: Io): Promise<Result<Buffer>> {
  try {
    if (path !== '-') return ok(readInputBytes(path, 'address list'));
    if (readPiped) return ok(await readPiped('address list'));
    return refuse('usage', 'Standard input is a terminal. Pipe the file to it, or name the file.');
  } catch (error) {
    return refuse('usage', `Cannot read ${path}: ${fileErrorText(error)}.`);
  }
}

/** The commands of this file, in the order of the help. */
export const durableFileCommands: readonly CommandSpec[] = [addrExportCommand, addrImportCommand];
