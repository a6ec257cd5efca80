// The capabilities that the packaged unit leaves to the agent. Tests start agents with them to show that they suffice.

import { readFileSync } from 'node:fs';
import type { CommandPrefix } from './agentProcess.ts';

const units = new URL('../../scripts/package/files/', import.meta.url);

/** Prepended to a command: takes all rights away but those that the unit leaves. */
export function unitCapabilities(name = 'hedgerow.service'): CommandPrefix {
  const unit = readFileSync(new URL(name, units), 'utf8');
  const capabilities = /^CapabilityBoundingSet=(.+)$/m.exec(unit)?.[1]?.split(' ') ?? [];
  return onlyCapabilities(capabilities);
}

/** Prepended to a command: takes all capabilities away but these. */
export function onlyCapabilities(capabilities: readonly string[]): CommandPrefix {
  const names = capabilities.map(
    (capability) => `+${capability.replace('CAP_', '').toLowerCase()}`,
  );
  const boundingSet = ['-all', ...names].join(',');
  return ['setpriv', '--no-new-privs', '--inh-caps=-all', `--bounding-set=${boundingSet}`];
}
