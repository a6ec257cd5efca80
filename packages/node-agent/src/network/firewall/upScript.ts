/**
 * Recognizes the firewall script that `hedgerow up` of 0.2.0 installed, and its rules. The agent cannot write to /etc, so the script
 * stays, and still runs at boot, until the next `up` removes it.
 */
import { hash } from 'node:crypto';
import { covers, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { textOrEmpty } from '../../support/files.ts';

/** The firewall script that `up` of 0.2.0 installed. It adds its rules or, with the argument `stop`, removes them. */
export const scriptFile = '/etc/hedgerow/forwarding.sh';

/**
 * The state of the firewall script of 0.2.0. The agent takes over the rules of an unedited script, and leaves the
 * firewall to an edited one.
 */
export type ScriptState = 'absent' | 'unedited' | 'edited';

/**
 * Tells whether the agent of `stateDir` has a firewall script of 0.2.0, and whether the user edited it. The paths and
 * the checksum format are those of 0.2.0.
 */
export function scriptState(
  stateDir: string,
  read: (path: string) => string = textOrEmpty,
): ScriptState {
  const script = stateDir === '/var/lib/hedgerow' ? read(scriptFile) : '';
  if (script === '') return 'absent';
  const sum = `${hash('sha256', JSON.stringify(script))} ${scriptFile}`;
  return read('/etc/hedgerow/up.sums').includes(sum) ? 'unedited' : 'edited';
}

/** The rules of 0.2.0's firewall script as `iptables-save` prints them, with `POOL` for each prefix. */
const positionByScriptRule: ReadonlyMap<string, 'first' | 'last'> = new Map([
  ['-s POOL -d POOL -j ACCEPT', 'first'],
  ['-s POOL -j ACCEPT', 'last'],
  ['-d POOL -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT', 'last'],
  ['-s POOL ! -d POOL -m addrtype --dst-type UNICAST -j MASQUERADE', 'last'],
]);

/** Where 0.2.0's firewall script puts this rule in a chain. Undefined unless it is one of its rules for these pools. */
export function placeOfScriptRule(
  rule: string,
  pools: readonly string[],
): 'first' | 'last' | undefined {
  const comment = / -m comment --comment "?hedgerow"?(?= )/;
  if (!comment.test(rule)) return undefined;
  const normalizedRule = rule
    .replace(/^-A \S+ /, '')
    .replace(comment, '')
    .replace(/\S+\/\d+/g, (text) => {
      const prefix = parsePrefix(text);
      return prefix.ok && pools.some((pool) => covers(prefixOf(pool), prefix.value))
        ? 'POOL'
        : text;
    });
  return positionByScriptRule.get(normalizedRule);
}
