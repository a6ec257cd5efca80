/** Lays out `--help`: examples first, then the common commands or flags, and tuning last. */
import { poolProperties, poolSettings } from '@hedgerow/core/internal/pool';
import type { Command, Help, Option } from 'commander';
import { examples } from './helpExamples.ts';

/** The heading of every flag that `flagGroups` does not list. */
const commonHeading = 'Options';

/** A command with at most this many flags lists them under one heading. */
const maxUngroupedFlags = 20;

/** The flags that few users need, by heading. */
const flagGroups: Readonly<Record<string, readonly string[]>> = {
  'Creating or joining a cluster': ['cluster', 'founders', 'members', 'authority', 'wait', 'zone'],
  Networking: [
    'listen',
    'node-address',
    'range',
    'peer',
    'routes',
    'tunnel-port',
    'tunnel-mtu',
    'export-table',
    'preserve-source',
    'forwarding',
    'masquerade-network',
    'dns',
    'probe-addresses',
  ],
  Monitoring: ['http', 'ui'],
  'Outages and recovery': [
    'offline-blocks',
    'pin-blocks',
    'rejoin',
    'container-node',
    'forget-after',
    'hold-down',
    'hold-down-probe',
  ],
  'Files and logging': ['config', 'state', 'run', 'log-level'],
  Tuning: [
    'leak-collection',
    'low-free',
    'high-free',
    'reserve-blocks',
    'heartbeat',
    'reclaim-delay',
    'checkpoint-entries',
    'checkpoint-interval',
  ],
};

/** The pool properties that a command takes, by its full name. */
export const propertiesByCommand: Readonly<Record<string, typeof poolSettings>> = {
  'hedgerow pool add': poolSettings,
  'hedgerow pool set': poolProperties,
};

/** One line of a list, before it is wrapped. */
interface HelpListItem {
  readonly heading: string;
  readonly term: string;
  readonly description: string;
}

/** The help of the command with this full name, such as `hedgerow token create`. */
export function helpPage(name: string, command: Command, help: Help): string {
  const properties = propertyItems(name);
  const termWidth = Math.max(
    help.padWidth(command, help),
    ...properties.map(({ term }) => term.length),
  );
  const items = [...commandItems(command, help), ...properties, ...flagItems(command, help)];
  const lists = [...new Set(items.map(({ heading }) => heading))].map((heading) => {
    const lines = items
      .filter((item) => item.heading === heading)
      .map(({ term, description }) => help.formatItem(term, termWidth, description, help));
    return [`${heading}:`, ...lines].join('\n');
  });
  const description = help.boxWrap(command.description(), help.helpWidth ?? 80);
  const usage = `Usage: ${help.commandUsage(command)}`;
  return `${[usage, description, ...exampleList(name), ...lists].join('\n\n')}\n`;
}

function exampleList(name: string): readonly string[] {
  const rows = examples[name];
  if (rows === undefined) return [];
  const width = Math.max(...rows.map(([line]) => line.length));
  const lines = rows.map(([line, purpose]) => `  ${line.padEnd(width)}  # ${purpose}`);
  return [['Examples:', ...lines].join('\n')];
}

function commandItems(command: Command, help: Help): readonly HelpListItem[] {
  return help.visibleCommands(command).map((each) => ({
    heading: each.helpGroup() || 'Commands',
    term: help.subcommandTerm(each).replace(' [options]', ''),
    description: help.subcommandDescription(each),
  }));
}

function propertyItems(name: string): readonly HelpListItem[] {
  return (propertiesByCommand[name] ?? []).map(({ key, placeholder, help }) => ({
    heading: 'Properties',
    term: `${key}=${placeholder}`,
    description: help,
  }));
}

function flagItems(command: Command, help: Help): readonly HelpListItem[] {
  const flags = help.visibleOptions(command);
  const order = [commonHeading, ...Object.keys(flagGroups)];
  return flags
    .map((flag) => ({
      heading: flags.length > maxUngroupedFlags ? headingOf(flag) : commonHeading,
      term: help.optionTerm(flag),
      description: help.optionDescription(flag),
    }))
    .sort((one, other) => order.indexOf(one.heading) - order.indexOf(other.heading));
}

function headingOf(flag: Option): string {
  const group = Object.entries(flagGroups).find(([, names]) => names.includes(flag.name()));
  return group?.[0] ?? commonHeading;
}
