/** Reads the state of firewalld. `firewall-cmd` takes about half a second of CPU, so files and the kernel answer where they can. */
import { type KernelAccess, outputOf } from '../../kernel/access.ts';

/** The two kinds of firewalld objects that a cluster has. */
export type FirewalldObjectKind = 'policy' | 'zone';

/**
 * Names the cluster's firewalld policy or zone after its tunnel device. firewalld limits names to 18 characters, and
 * does not let a policy and a zone share a name.
 */
export function policyOrZoneName(kind: FirewalldObjectKind, device: string): string {
  return kind === 'zone' ? device : `${device}-out`;
}

/** Runs `firewall-cmd`, and resolves to its output. Rejects with the command if it fails. */
export async function firewallCmd(kernel: KernelAccess, args: readonly string[]): Promise<string> {
  return outputOf(`firewall-cmd ${args.join(' ')}`, await kernel.run('firewall-cmd', args));
}

/** True if firewalld is installed. Its configuration files prove nothing, because they may outlast the package. */
export function isFirewalldInstalled(kernel: KernelAccess): boolean {
  return kernel.readFile('/usr/lib/firewalld/zones/public.xml') !== '';
}

/** What the kernel shows of a running firewalld. */
export interface RunningFirewalld {
  /** Its rules, as its backend lists them. */
  readonly rules: string;
  readonly needsZone: boolean;
  readonly hasTrustedSources: boolean;
}

/**
 * Describes the running firewalld, or returns undefined if none runs. It looks for firewalld's chains, because D-Bus
 * would also reach the firewalld of another network namespace.
 */
export async function runningFirewalld(
  kernel: KernelAccess,
): Promise<RunningFirewalld | undefined> {
  const rules = await listRules(kernel);
  if (rules === undefined) return undefined;
  return {
    // firewalld 2 and later need a zone for the pools. Those versions are recognized by the lack of the chain
    // INPUT_ZONES, since the names of their own chains vary.
    needsZone: !rules.includes('INPUT_ZONES'),
    hasTrustedSources: sourcesSentToZone(rules, 'trusted').length > 0,
    rules,
  };
}

/** Returns the source prefixes that firewalld's rules send to this zone. Version 2.5 adds a suffix to its chain. */
export function sourcesSentToZone(rules: string, zone: string): readonly string[] {
  const zoneJumpPattern = new RegExp(
    `(?:saddr|-s) (\\S+) (?:jump|goto|-j|-g) \\w*IN_${zone}(?:_|$)`,
    'gm',
  );
  return [...new Set(firstCaptureGroups(rules, zoneJumpPattern))];
}

/**
 * Returns the source prefixes of the policy or zone in firewalld's permanent configuration, or undefined if it is
 * absent.
 */
export function storedSources(
  kernel: KernelAccess,
  kind: FirewalldObjectKind,
  name: string,
): readonly string[] | undefined {
  const [folder, pattern] =
    kind === 'zone'
      ? ['zones', /^ {2}<source address="([^"]+)"/gm]
      : ['policies', /<source address="([^"]+)"\/>\s*<accept\/>/g];
  const text = kernel.readFile(`/etc/firewalld/${folder}/${name}.xml`);
  return text === '' ? undefined : firstCaptureGroups(text, pattern);
}

/** Returns the prefixes that the running policy accepts, or undefined if firewalld has not loaded it. */
export async function acceptedSources(
  kernel: KernelAccess,
  { rules }: RunningFirewalld,
  name: string,
): Promise<readonly string[] | undefined> {
  if (!rules.includes(name)) return undefined;
  const chain = `filter_FWD_policy_${name}_allow`;
  const { status, stdout } = await kernel.run('nft', ['list', 'chain', 'inet', 'firewalld', chain]);
  if (status === 0) return firstCaptureGroups(stdout, /^\s*ip6? saddr (\S+) accept$/gm);
  const listed = await kernel.run('firewall-cmd', [`--policy=${name}`, '--list-rich-rules']);
  if (listed.stderr.includes('INVALID_POLICY')) return undefined;
  return firstCaptureGroups(outputOf('firewall-cmd', listed), /source address="([^"]+)" accept$/gm);
}

/** Lists firewalld's rules with either backend, or returns undefined if the kernel has none. */
async function listRules(kernel: KernelAccess): Promise<string | undefined> {
  const table = ['table', 'inet', 'firewalld'];
  const native = await kernel.run('nft', ['--terse', '--stateless', 'list', ...table]);
  if (native.stdout.includes('hook forward')) return native.stdout;
  const ipv4Output = await kernel.run('iptables-save', ['-t', 'filter']);
  if (!ipv4Output.stdout.includes(':FORWARD_direct')) return undefined;
  const ipv6Output = await kernel.run('ip6tables-save', ['-t', 'filter']);
  return firstCaptureGroups(
    ipv4Output.stdout + ipv6Output.stdout,
    /^(?:-A |:)((?:INPUT|IN|FWD)_.*)/gm,
  ).join('\n');
}

/** Returns the first group of each match of a global pattern. */
export function firstCaptureGroups(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].map(([, captured = '']) => captured);
}
