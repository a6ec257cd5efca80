/** The part of the diagnosis that `up` reports. */
import { type Diagnosis, diagnose } from './diagnose.ts';
import type { Facts } from './facts.ts';
import type { Diagnosed } from './findings.ts';

/**
 * Returns the problems and warnings that `up` reports. A full pool is only a warning, since the host is set up
 * correctly.
 */
export function diagnoseSetUp(facts: Facts): Diagnosis {
  const all = diagnose(facts);
  const findings = all.findings
    .filter((each) => each.level === 'problem' || (each.level === 'warning' && !hasOwnLine(each)))
    .map((each): Diagnosed => (isFullPool(each) ? { ...each, level: 'warning' } : each));
  const problems = findings.filter(({ level }) => level === 'problem').length;
  return { ...all, findings, problems, warnings: findings.length - problems };
}

/** True for a finding that `up` reports in its own words: one about operators, or about an unusable runtime. */
function hasOwnLine({ check, code, cause }: Diagnosed): boolean {
  return check === 'operators' || (code === 'runtime' && cause === 'unusable');
}

function isFullPool({ code, cause }: Diagnosed): boolean {
  return code === 'no-allocation' && cause === 'no-address';
}
