/**
 * Recognizes the firewall script that `hedgerow up` of 0.2.0 installed, and its rules. The agent cannot write to /etc, so the script
 * stays, and still runs at boot, until the next `up` removes it.
 */
import { hash } from 'node:crypto';
import { covers, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { textOrEmpty } from '../../support/files.ts';

/** Adds its rules, or with the argument `stop` removes them. */
export const scriptFile = '/etc/hedgerow/forwarding.sh';

/** An unedited script asks the agent to take over. An edited one stays in charge. */
export type ScriptState = 'absent' | 'unedited' | 'edited';

/** The script as it concerns the agent of `stateDir`. The paths and the format of the checksum are those of 0.2.0. */
export function scriptState(
  stateDir: string,
  read: (path: string) => string = textOrEmpty,
): ScriptState {
  const script = stateDir === '/var/lib/hedgerow' ? read(scriptFile) : '';
  if (script === '') return 'absent';
  const sum = `${hash('sha256', JSON.stringify(script))} ${scriptFile}`;
  return read('/etc/hedgerow/up.sums').includes(sum) ? 'unedited' : 'edited';
}

/** The script's rules as `iptables-save` prints them, with `POOL` for each prefix. */
const scriptRules: ReadonlyMap<string, 'first' | 'last'> = new Map([
  ['-s POOL -d POOL -j ACCEPT', 'first'],
  ['-s POOL -j ACCEPT', 'last'],
  ['-d POOL -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT', 'last'],
  ['-s POOL ! -d POOL -m addrtype --dst-type UNICAST -j MASQUERADE', 'last'],
]);

/** Where the script puts this rule in a chain. Undefined unless it is one of the script's rules for these pools. */
export function placeOfScriptRule(
  rule: string,
  pools: readonly string[],
): 'first' | 'last' | undefined {
  const comment = / -m comment --comment "?hedgerow"?(?= )/;
  if (!comment.test(rule)) return undefined;
  const shape = rule
    .replace(/^-A \S+ /, '')
    .replace(comment, '')
    .replace(/\S+\/\d+/g, (text) => {
      const prefix = parsePrefix(text);
      return prefix.ok && pools.some((pool) => covers(prefixOf(pool), prefix.value))
        ? 'POOL'
        : text;
    });
  return scriptRules.get(shape);
}
