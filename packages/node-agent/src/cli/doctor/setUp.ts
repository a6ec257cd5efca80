/** The part of the diagnosis that `up` reports. */
import { type Diagnosis, diagnose } from './diagnose.ts';
import type { Facts } from './facts.ts';
import type { FindingWithCheckName } from './findings.ts';

/**
 * Returns the problems and warnings that `up` reports. A full pool is only a warning, since the host is set up
 * correctly. So are a failed DNS lookup and a `durable=only` pool that does not serve, because containers need neither.
 * On a host that `hasAgentRun` before, so is a difference in encryption, because a cluster switches one host at a time.
 */
export function diagnoseSetUp(facts: Facts, hasAgentRun = false): Diagnosis {
  const fullDiagnosis = diagnose(facts);
  const findings = fullDiagnosis.findings
    .filter((each) => each.level === 'problem' || each.level === 'warning')
    .map(
      (each): FindingWithCheckName =>
        isOnlyWarningDuringUp(each, hasAgentRun) ? { ...each, level: 'warning' } : each,
    );
  const problems = findings.filter(({ level }) => level === 'problem').length;
  return { ...fullDiagnosis, findings, problems, warnings: findings.length - problems };
}

function isOnlyWarningDuringUp(
  { code, cause }: FindingWithCheckName,
  hasAgentRun: boolean,
): boolean {
  if (code === 'route' && cause === 'encryption') return hasAgentRun;
  // The holder to stop is usually on another host.
  if (code === 'duplicate' && cause === 'two-nodes') return true;
  if (code === 'dns-lookup' || code === 'names' || code === 'space') return true;
  return code === 'no-allocation' && cause === 'no-address';
}
