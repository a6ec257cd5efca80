/** What kind of system a command runs in, and how to start the agent there. */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { shellQuote } from '../support/text.ts';
import { commonOptions, nodeOptions } from './config/index.ts';
import { camelCase, optionValues } from './options.ts';

/**
 * The kind of system that a command runs in. `pod` and `container` see their own file system, not the host's. `host`
 * has an init system other than systemd.
 */
type Environment = 'systemd' | 'pod' | 'container' | 'host';

/**
 * Detects the kind of system that this process runs in. It uses the test of sd_booted(3), a variable of the kubelet,
 * and the variable `container`, which our image and Podman set.
 */
export function detectEnvironment(
  env: Readonly<Record<string, string | undefined>>,
  exists: (path: string) => boolean = existsSync,
): Environment {
  if (exists('/run/systemd/system')) return 'systemd';
  if (env['KUBERNETES_SERVICE_HOST'] !== undefined) return 'pod';
  return env['container'] === undefined ? 'host' : 'container';
}

/** True if the command runs in a pod or container, where it sees only those files of the host that are mounted. */
export function isInContainer(environment: Environment): boolean {
  return environment === 'pod' || environment === 'container';
}

/** Where the packages put the unit of the agent. */
const unitDirs = ['/usr/lib/systemd/system', '/lib/systemd/system'];

/** Returns advice on how to start the agent on this kind of system, and how to make the agent install routes. */
export function startAdvice(
  command: Command,
  environment: Environment,
  exists: (path: string) => boolean = existsSync,
): { readonly start: string; readonly routes: string } {
  const routesHint = (how: string): string =>
    `(add ${how} to install routes to containers on other hosts)`;
  if (environment === 'pod') {
    const startText = "Kubernetes starts the agent, in the DaemonSet's pod on this host";
    return {
      start: startText,
      routes: '(it takes its options, such as routes, from its ConfigMap)',
    };
  }
  const commandWords = agentCommandLine(command);
  const hasUnit = unitDirs.some((folder) => exists(`${folder}/hedgerow.service`));
  if (environment === 'systemd' && hasUnit && commandWords.length === 2) {
    const systemdRoutesHint = routesHint('routes: host-gw in /etc/hedgerow/config.yaml');
    return { start: 'systemctl start hedgerow', routes: systemdRoutesHint };
  }
  return { start: commandWords.map(shellQuote).join(' '), routes: routesHint('--routes host-gw') };
}

/**
 * Returns the `hedgerow agent` command line that repeats the applicable flags of `init` or `join`. The agent stores
 * none of them, and other members dial the addresses that they named.
 */
function agentCommandLine(command: Command): readonly string[] {
  const words = ['hedgerow', 'agent'];
  const values = optionValues(command);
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
