/**
 * The command that starts the node which `init` or `join` just made: with the flags that they were given,
 * since the agent keeps none of them and others dial what these said.
 */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { commonOptions, nodeOptions } from '../config/index.ts';
import { camelCase, valuesOf } from './options.ts';

/** Where the packages put the unit of the agent. */
const units = ['/usr/lib/systemd/system', '/lib/systemd/system'];

/** `hedgerow agent` with the flags of `command` that it takes too, each word quoted for a shell; or what starts its unit, where no flag was given. */
export function agentCommand(command: Command): string {
  const words = ['hedgerow', 'agent'];
  const values = valuesOf(command);
  const file = values['config'];
  if (file !== undefined) words.push('--config', `${file}`);
  for (const { key, kind } of [...nodeOptions, ...commonOptions]) {
    if (kind === 'switch') continue;
    const value = values[camelCase(key)];
    if (value === undefined) continue;
    for (const each of [value].flat()) words.push(`--${key}`, `${each}`);
  }
  const hasUnit = units.some((folder) => existsSync(`${folder}/hedgerow.service`));
  if (hasUnit && words.length === 2) return 'systemctl start hedgerow';
  return words.map(quoted).join(' ');
}

/** How that start leads to the containers of other nodes, too. */
export function routesHint(command: string): string {
  const how = command.startsWith('systemctl')
    ? 'routes: host-gw in /etc/hedgerow/config.yaml'
    : '--routes host-gw';
  return `(add ${how} to install routes to containers on other nodes)`;
}

function quoted(word: string): string {
  return /^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
