// The capabilities that the packaged unit leaves to the agent. Tests start agents with them to show that they suffice.

import { readFileSync } from 'node:fs';
import type { Prefix } from './agentProcess.ts';

const units = new URL('../../scripts/package/files/', import.meta.url);

/** Prepended to a command: takes all rights away but those that the unit leaves. */
export function unitRights(name = 'hedgerow.service'): Prefix {
  const unit = readFileSync(new URL(name, units), 'utf8');
  const capabilities = /^CapabilityBoundingSet=(.+)$/m.exec(unit)?.[1]?.split(' ') ?? [];
  return onlyRights(capabilities);
}

/** Prepended to a command: takes all capabilities away but these. */
export function onlyRights(capabilities: readonly string[]): Prefix {
  const names = capabilities.map((right) => `+${right.replace('CAP_', '').toLowerCase()}`);
  const set = ['-all', ...names].join(',');
  return ['setpriv', '--no-new-privs', '--inh-caps=-all', `--bounding-set=${set}`];
}
