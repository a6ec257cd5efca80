/**
 * The command that starts the node which `init` or `join` just made: with the flags that they were given,
 * since the agent keeps none of them and others dial what these said.
 */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { shellWord } from '../support/text.ts';
import { commonOptions, nodeOptions } from './config/index.ts';
import { camelCase, valuesOf } from './options.ts';
import type { Surroundings } from './surroundings.ts';

/** Where the packages put the unit of the agent. */
const units = ['/usr/lib/systemd/system', '/lib/systemd/system'];

/** How to start the agent here, and how to make it install routes. */
export function startAdvice(
  command: Command,
  surroundings: Surroundings,
  exists: (path: string) => boolean = existsSync,
): { readonly start: string; readonly routes: string } {
  const hint = (how: string): string =>
    `(add ${how} to install routes to containers on other nodes)`;
  if (surroundings === 'pod') {
    const start = "Kubernetes starts the agent, in the DaemonSet's pod on this node";
    return { start, routes: '(it takes its options, such as routes, from its ConfigMap)' };
  }
  const words = agentWords(command);
  const hasUnit = units.some((folder) => exists(`${folder}/hedgerow.service`));
  if (surroundings === 'systemd' && hasUnit && words.length === 2) {
    const routes = hint('routes: host-gw in /etc/hedgerow/config.yaml');
    return { start: 'systemctl start hedgerow', routes };
  }
  return { start: words.map(shellWord).join(' '), routes: hint('--routes host-gw') };
}

/** `hedgerow agent` with the flags of `command` that it takes too. */
function agentWords(command: Command): readonly string[] {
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
  return words;
}
