/** Reports the packets that the agent has dropped because this host routes only for its own containers, VMs and VPN clients. */

import type { Finding } from '../../../cli/doctor/findings.ts';
import { tunnelDeviceName } from '../../../containers/networks/localNetwork.ts';
import { defaultBackend } from '../../firewall/iptables/backends.ts';
import type { KernelAccess, KernelState } from '../../index.ts';
import { networkFault } from '../messages.ts';

/** A rule of the agent that has dropped packets. */
export interface TransitDrop {
  readonly program: string;
  readonly chain: string;
  /** The interface on which the packets arrived. Undefined for the rule that covers all others. */
  readonly device: string | undefined;
  readonly destination: string | undefined;
  readonly packets: number;
}

/** Reads the counters of the agent's rules. It omits packets that a rule of the user accepts by now. */
export async function gatherTransitDrops(
  kernel: KernelAccess,
  state: Pick<KernelState, 'network' | 'ownForwarding'> | undefined,
): Promise<readonly TransitDrop[]> {
  if (state?.ownForwarding === undefined) return [];
  const chain = `${tunnelDeviceName(state.network)}-transit`;
  const found: TransitDrop[] = [];
  for (const family of state.ownForwarding) {
    const { program } = defaultBackend(kernel, family);
    const rules = (await kernel.run(program, ['-w', '-v', '-S'])).stdout.split('\n');
    const rulesWithTarget = (name: string, target: string): readonly string[] =>
      rules.filter((rule) => rule.startsWith(`-A ${name} `) && argumentOf(rule, '-j') === target);
    const acceptedInterfaces = rulesWithTarget('FORWARD', 'ACCEPT').flatMap(
      (rule) => argumentOf(rule, '-i') ?? [],
    );
    for (const rule of rulesWithTarget(chain, 'DROP')) {
      const [device, destination] = [argumentOf(rule, '-i'), argumentOf(rule, '-d')];
      const packets = Number(argumentOf(rule, '-c'));
      if (packets > 0 && !acceptedInterfaces.some((each) => matchesInterface(device, each)))
        found.push({ program, chain, device, destination, packets });
    }
  }
  return found;
}

/** True if `pattern`, which may end in the wildcard of iptables, names this interface. */
function matchesInterface(pattern: string | undefined, device: string): boolean {
  return pattern?.endsWith('+') ? device.startsWith(pattern.slice(0, -1)) : pattern === device;
}

function argumentOf(rule: string, option: string): string | undefined {
  return new RegExp(`(?<!!) ${option} (\\S+)`).exec(rule)?.[1];
}

/** Names each interface whose packets were dropped, with the rule that would accept them. */
export function checkTransit(drops: readonly TransitDrop[] = []): readonly Finding[] {
  return drops.map(({ program, chain, device, destination, packets }) => {
    const matchArguments = `-i ${device ?? 'INTERFACE'}${destination ? ` -d ${destination}` : ''}`;
    return networkFault('not-routed', 'dropped', {
      packets,
      device,
      destination,
      command: `${program} -A FORWARD ${matchArguments} -j ACCEPT`,
      reset: `${program} -Z ${chain}`,
    });
  });
}
