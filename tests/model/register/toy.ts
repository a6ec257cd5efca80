// Toy values for the register: a text that each write appends one letter to, so that a history can be read
// off the value, and two values belong to one history exactly when one is the beginning of the other.
import type { Cell, Rules } from '@hedgerow/core/internal/register';

export interface Letter {
  readonly letter: string;
}

/** A valid signature, and a forged one. */
export const validSignature: Uint8Array = Uint8Array.of(1);
export const forgedSignature: Uint8Array = Uint8Array.of(0);

/** `|` stands for a change of guardians. */
export const toyRules: Rules<string, Letter> = {
  apply: (value, { letter }) => value + letter,
  isForGuardians: () => true,
  move: (value) => `${value}|`,
  digest: (_owner, epoch, { version, mark, value, next }: Cell<string>) =>
    `${epoch}:${version}:${mark}:${value}${next === undefined ? '' : ` stop ${textOf(next)}`}`,
  sign: () => validSignature,
  verify: (_signer, _statement, signature) => signature[0] === 1,
};

function textOf(set: { readonly epoch: number; readonly members: readonly { member: string }[] }) {
  return `${set.epoch} ${set.members.map(({ member }) => member).sort()}`;
}

/** Do both belong to one history? */
export function isSameHistory(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a);
}
