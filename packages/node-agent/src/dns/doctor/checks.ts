/** Turns the results of the DNS lookups in `hedgerow.internal` into findings. */
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding, toFinding } from '../../cli/doctor/findings.ts';
import { isDnsUnitDisabled } from '../../runtimes/doctor/services.ts';
import type { ContainerLookup } from './facts.ts';
import { dnsFault } from './messages.ts';

/** Reports the agent's warnings about names, and the results of the lookups. */
export function checkNames(
  facts: Pick<Facts, 'lookup' | 'names' | 'overlaps' | 'packets' | 'services'>,
): readonly Finding[] {
  const warnings = facts.overlaps.filter(({ code }) => code.startsWith('dns-'));
  return [...warnings.map((each) => toFinding('warning', each)), ...checkLookups(facts)];
}

/** Reports the test DNS lookup from the host and, if that succeeded, those from each network and from running containers. */
function checkLookups({
  lookup,
  names,
  packets = [],
  services,
}: Pick<Facts, 'lookup' | 'names' | 'packets' | 'services'>): readonly Finding[] {
  if (lookup === undefined) return [];
  if (lookup.failure !== undefined) {
    if (isDnsUnitDisabled({ services })) return [];
    if (names?.hasStrictForwardPorts) return [dnsFault('dns-lookup', 'strict-forward-ports', {})];
    const directory = names?.apparmorDeniedDir;
    return directory !== undefined && lookup.failure === 'ENOTFOUND'
      ? [dnsFault('dns-lookup', 'apparmor', { directory })]
      : [failedFinding('this host', lookup.failure)];
  }
  const networkFindings = packets.flatMap(({ label: origin, lookup: result }) => {
    if (result === undefined) return [];
    return result.failure === undefined
      ? resolvedFinding(origin)
      : failedFinding(origin, result.failure);
  });
  // A failure of a network or of the driver already explains those of the containers.
  const isExplained =
    networkFindings.some(({ level }) => level !== 'ok') ||
    packets.some(({ failure }) => failure !== undefined) ||
    services?.isDriverDown;
  const containerFindings = isExplained ? [] : checkContainerLookups(names?.containers ?? []);
  // The probe of a network asks the gateway, which the containers of an internal network do not.
  if (!isExplained && names?.containers.some(({ outcome }) => outcome === 'internal'))
    return [resolvedFinding('this host'), ...containerFindings];
  return [resolvedFinding('this host'), ...networkFindings, ...containerFindings];
}

function resolvedFinding(origin: string): Finding {
  return okFinding(`the names of containers resolve from ${origin}`);
}

function failedFinding(origin: string, detail: string): Finding {
  return dnsFault('dns-lookup', 'failed', { origin, detail });
}

function checkContainerLookups(lookups: readonly ContainerLookup[]): readonly Finding[] {
  const faults = lookups.flatMap((each) => {
    if (each.outcome === 'resolves') return [];
    if (each.outcome === 'unnamed')
      return dnsFault('dns-lookup', 'unnamed', { address: each.address });
    if (each.outcome === 'internal') {
      const { name, server } = each;
      return dnsFault('dns-lookup', 'internal', { name, ...(server && { server }) });
    }
    const { name, detail } = each;
    if (each.outcome === 'stale') return dnsFault('dns-lookup', 'stale', { name, detail });
    return dnsFault('dns-lookup', 'name-server', { name, detail, servers: each.servers });
  });
  if (faults.length > 0 || lookups.length === 0) return faults;
  return [okFinding('running containers resolve their own names')];
}
