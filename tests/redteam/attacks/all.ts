// All attacks by name.
import type { Attack } from './attack.ts';
import * as lies from './forgeries.ts';
import * as nonsense from './protocolAbuse.ts';
import * as usurpers from './takeovers.ts';
import * as strangers from './tcpFloods.ts';
import * as updates from './updates.ts';

/** What takes nothing but a way to the port. */
export const keylessAttacks: Readonly<Record<string, Attack>> = { ...strangers };

/** What takes the pre-shared key. */
export const attacksWithKey: Readonly<Record<string, Attack>> = {
  ...nonsense,
  ...lies,
  ...updates,
  ...usurpers,
};

export const attacks: Readonly<Record<string, Attack>> = { ...keylessAttacks, ...attacksWithKey };
