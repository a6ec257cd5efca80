/** Advice for the pods of the Helm chart, in which values own the agents' options and the pools. */
import type { Io } from '../../cli/io.ts';

/** A waiting entry, a warning or a finding. */
interface Condition {
  readonly code?: string;
  readonly cause?: string;
}

/** The value that replaces the option or the pool command in a condition's advice, by code and cause, or by code. */
const helmValues: Readonly<Record<string, string>> = {
  'routing/off': 'config.routes',
  'route/encryption': 'config.routes',
  'no-offline-blocks/unset': 'config.pin-blocks',
  'no-offline-blocks/unpinned': 'config.pin-blocks',
  'packet-path/mtu': 'config.tunnel-mtu',
  'isolation/unmanaged': 'config.forwarding',
  'hold-down/probe-failed': 'config.hold-down-probe',
  'hold-down/answers': 'pools',
  'isolation/open-pool': 'pools',
  space: 'pools',
  overlap: 'pools',
  foreign: 'pools',
  'vm-migration': 'pools',
  'no-pool': 'pools',
};

/** The lines that name the Helm values for these conditions. Only the chart's pods, which have HELM_RELEASE, get any. */
export function helmLines(env: Io['env'], conditions: readonly Condition[]): readonly string[] {
  const valueNames = conditions.flatMap(
    ({ code = '', cause }) => helmValues[`${code}/${cause}`] ?? helmValues[code] ?? [],
  );
  if (!env['HELM_RELEASE'] || valueNames.length === 0) return [];
  return [
    '',
    `Helm owns the options and pools here. Where the advice changes one, set the Helm value ${[...new Set(valueNames)].join(' or ')}.`,
  ];
}
