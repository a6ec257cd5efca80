/**
 * The last step of `up` waits until the agent has set up IP forwarding and its firewall rules. It also removes the
 * firewall script that did this work in release 0.2.0.
 */
import { basename } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import type { Step } from '../../cli/commands/up/runner.ts';
import type { SettingsFacts } from '../../cli/commands/up/settings.ts';
import { upDoneFile } from '../../cli/config/paths.ts';
import { parseBoolean } from '../../cli/config/values.ts';
import { type Host, systemctl } from '../../cli/system/host.ts';
import { isUserFile, ownPaths, writeOwnFiles } from '../../cli/system/ownFiles.ts';
import { scriptFile } from '../index.ts';

/** The systemd unit that runs the firewall script of 0.2.0 at boot. */
const legacyScriptUnit = 'hedgerow-forwarding.service';

/**
 * Returns the step of `up` that waits for the agent's forwarding rules, and removes the firewall script of 0.2.0.
 * `option` is the value of `forwarding` with which the agent will run. Code: `install`.
 */
export function forwardingStep(option: unknown, { script }: SettingsFacts): Step {
  if (option === undefined && script === 'edited') {
    return {
      title: `Run ${scriptFile}`,
      detail: ', which stays in charge of the firewall because you edited it',
      async run(host) {
        const result = await host.exec('sh', scriptFile);
        return result.ok ? writeUpDoneFile(host) : result;
      },
    };
  }
  // Keep the firewall script of release 0.2.0 if the option `forwarding` is unset. The agent then manages forwarding
  // only because that script exists.
  const removesScript = option !== undefined && script === 'unedited';
  const { title, rules } = describeForwarding(option);
  return {
    title,
    detail: `${rules}${removesScript ? `. Remove ${scriptFile} and its unit` : ''}`,
    async run(host) {
      const written = await host.node.waitForForwarding();
      if (!written.ok) return written;
      const marked = writeUpDoneFile(host);
      if (!marked.ok) return marked;
      return removesScript ? removeLegacyScript(host) : marked;
    },
  };
}

function describeForwarding(option: unknown): { readonly title: string; readonly rules: string } {
  if (parseBoolean(String(option)) === false)
    return { title: 'Leave forwarding and the firewall to you', rules: '' };
  if (option === 'accept')
    return {
      title: 'Let containers through iptables',
      rules: ', and leave IP forwarding and masquerading to you',
    };
  return {
    title: 'Turn on forwarding',
    rules: ', let containers through the firewall, and masquerade their outbound traffic',
  };
}

function writeUpDoneFile(host: Host): Result<void> {
  return writeOwnFiles(host, { [upDoneFile]: '"hedgerow up" has finished on this host.\n' });
}

/**
 * Removes the firewall script of 0.2.0 and its unit. The script is removed last, so that an interrupted run is
 * repeated. It stays if an edited unit needs it.
 */
async function removeLegacyScript(host: Host): Promise<Result<unknown>> {
  const unitFiles = ownPaths(host).filter((path) => basename(path) === legacyScriptUnit);
  if (unitFiles.some((path) => isUserFile(host, path))) {
    host.notify(
      `warning: kept ${scriptFile}, because you edited ${legacyScriptUnit}, which runs it`,
    );
    return ok(undefined);
  }
  const stopped = await removeScriptRules(host);
  if (!stopped.ok) return stopped;
  for (const path of unitFiles) host.remove(path);
  const reloaded = await systemctl(host, 'daemon-reload');
  if (reloaded.ok) host.remove(scriptFile);
  return reloaded;
}

/** Makes the firewall script of 0.2.0, if there is one, remove its rules. The agent's rules stay. */
export async function removeScriptRules(host: Host): Promise<Result<unknown>> {
  return host.exists(scriptFile) ? host.exec('sh', scriptFile, 'stop') : ok(undefined);
}
