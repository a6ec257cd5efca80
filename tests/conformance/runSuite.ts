// Runs all rules over one plugin, each in an environment of its own.

import { existsSync } from 'node:fs';
import type { Prerequisite } from './claims.ts';
import { createHarness, type Harness } from './harness.ts';
import { isObject } from './json.ts';
import type { Rule, RuleGroup } from './rule.ts';
import { openEnvironment, type Subject } from './subject.ts';
import { RuleViolation } from './violation.ts';

/** The outcome of a rule. */
export type Outcome =
  | { readonly kind: 'kept' }
  | { readonly kind: 'broken'; readonly reason: string }
  | { readonly kind: 'not claimed'; readonly need: Prerequisite };

export interface Report {
  readonly subject: Subject;
  /** What VERSION lists. */
  readonly listed: readonly string[];
  readonly outcomes: ReadonlyMap<string, Outcome>;
}

/** Versions whose results have the shape that the rules know. 0.1.0 and 0.2.0 have another. */
const testedVersions: readonly string[] = ['0.3.0', '0.3.1', '0.4.0', '1.0.0', '1.1.0'];

/** Runs the rules one after the other, and calls `onOutcome` after each. */
export async function runSuite(
  subject: Subject,
  groups: readonly RuleGroup[],
  onOutcome: (rule: Rule, outcome: Outcome) => void = () => undefined,
): Promise<Report> {
  const listed = await listVersions(subject);
  const outcomes = new Map<string, Outcome>();
  for (const rule of groups.flatMap(({ rules }) => rules)) {
    const outcome = await runRule(subject, listed, rule);
    outcomes.set(rule.id, outcome);
    onOutcome(rule, outcome);
  }
  return { subject, listed, outcomes };
}

/** One rule in a fresh environment. */
export async function runRule(
  subject: Subject,
  listed: readonly string[],
  rule: Rule,
): Promise<Outcome> {
  const need = rule.needs?.find((one) => !isClaimed(one, subject, listed));
  if (need !== undefined) return { kind: 'not claimed', need };
  return withHarness(subject, listed, async (harness) => {
    try {
      await rule.check(harness);
      return { kind: 'kept' };
    } catch (error) {
      if (!(error instanceof RuleViolation)) throw error;
      return { kind: 'broken', reason: error.message.replaceAll(harness.state, '{state}') };
    }
  });
}

/** The plugin's own list of versions; empty when it has none that can be read. */
export async function listVersions(subject: Subject): Promise<readonly string[]> {
  const { json } = await withHarness(subject, [], (harness) => harness.call('VERSION'));
  const listed = isObject(json) ? json['supportedVersions'] : [];
  return Array.isArray(listed) ? listed.filter((one) => typeof one === 'string') : [];
}

async function withHarness<T>(
  subject: Subject,
  listed: readonly string[],
  use: (harness: Harness) => Promise<T>,
): Promise<T> {
  const environment = openEnvironment(subject);
  try {
    const testable = testedVersions.filter((version) => listed.includes(version));
    // One that lists none is asked for the most common one, and breaks most rules.
    const versions = testable.length > 0 ? testable : ['1.0.0'];
    return await use(createHarness(subject, environment, listed, versions));
  } finally {
    environment.remove();
  }
}

function isClaimed(
  need: Prerequisite,
  { claims = {} }: Subject,
  listed: readonly string[],
): boolean {
  switch (need) {
    case 'before 1.0.0':
      return ['0.3.0', '0.3.1', '0.4.0'].some((version) => listed.includes(version));
    case '1.0.0':
      return ['1.0.0', '1.1.0'].some((version) => listed.includes(version));
    case 'CHECK':
      return ['0.4.0', '1.0.0', '1.1.0'].some((version) => listed.includes(version));
    case 'strace':
      return existsSync('/usr/bin/strace');
    case 'GC':
    case 'STATUS':
      return listed.includes('1.1.0');
    case 'runtimeConfig.ips':
    case 'args.cni.ips':
    case 'CNI_ARGS':
      return claims.requests?.ways.includes(need) === true;
    default:
      return claims[need] !== undefined;
  }
}
