/** Maps the agent's open set of error codes to the closed set of `IpamErrorCode`. */
import { type Result, refuse } from '@hedgerow/core';
import { type LibraryKind, termsByKind } from '@hedgerow/core/internal/diagnostics';
import type { IpamErrorCode, IpamResult } from '../contract/ipam.ts';

/** Each public code, with the other codes of the agent that it stands for. */
export const errorCodes: Readonly<Record<IpamErrorCode, readonly string[]>> = {
  'bad-option': ['relative-path'],
  'bad-name': [],
  'bad-value': [],
  'bad-request': ['two-in-one-pool'],
  'bad-pool': ['pools-overlap', 'ownerless', 'live-addresses', 'unsafe-pool'],
  'bad-file': [],
  'unknown-pool': [],
  outside: [],
  taken: [],
  reserved: ['excluded'],
  held: [],
  'unknown-name': [],
  'name-taken': [],
  'wrong-revision': [],
  conflict: [],
  'no-space': [],
  limit: [],
  unverified: ['restored'],
  'not-ready': ['leaving', 'no-majority', 'version-unknown'],
  aborted: [],
  unconfirmed: [],
  stopped: [],
  'state-missing': [],
  'cluster-exists': [],
  'cannot-join': [],
  'cannot-start': [],
  left: [],
  'unknown-member': [],
  ambiguous: [],
  'not-allowed': ['not-authority'],
  'cannot-remove': [],
  storage: [],
  failed: [],
};

/** The messages of the codes whose author cannot know that a program reads them: another member, the store, or a method of the agent. */
function messageOfCode(code: string, kind: LibraryKind): string | undefined {
  const { itsUsers, joinAsNew, run } = termsByKind[kind];
  const invite = `Call invite() on a running ${kind}.`;
  const replace = `Do not restore an old copy: addresses would be allocated twice. Stop ${itsUsers}, ${joinAsNew}.`;
  const noKey = `This ${kind} has no usable authority key, so it cannot invite or remove others, or change pools. Use the founder, or a ${kind} that joined with the result of invite().`;
  const messages: Readonly<Record<string, string>> = {
    'not-allowed': noKey,
    'not-authority': noKey,
    unverified:
      'The pools may lack their latest allocations after a restore or a lost majority, so devices may use addresses that seem free. Pass the devices that list() lacks to import(data, { complete: true }). `data` is JSON or CSV text, as export() writes it, or "[]" if list() lacks none.',
    self: `A ${kind} cannot remove itself by force. Nothing was changed. Instead ${run('leave')}.`,
    'token-expired': `Cannot join: the invitation has expired. If that is unexpected, correct the clocks of the ${kind}s. ${invite}`,
    'token-issuer': `Cannot join: the member that created the invitation may no longer admit others. ${invite}`,
    'token-member': `Cannot join: the invitation is incomplete, or is for another member. ${invite}`,
    'token-revoked': `Cannot join: the invitation was revoked. ${invite}`,
    'token-used': `Cannot join: the invitation was used as often as it allows. ${invite}`,
    'no-sponsor': `Cannot join: only members that may not admit others answered. Start the founder, or a ${kind} that joined with the result of invite().`,
    'state-lost': `\`stateDir\` has a key but no database, so this ${kind} cannot run. ${replace}`,
    'storage-corrupt': `The database in \`stateDir\` is damaged. ${replace} See docs/runbooks/storage-failure.md.`,
  };
  return Object.hasOwn(messages, code) ? messages[code] : undefined;
}

/** Gives an error its public code, or `fallback` if it has none. A code that changes is kept as `cause`. */
export function withPublicCode<T>(
  result: Result<T>,
  fallback: IpamErrorCode = 'failed',
  kind: LibraryKind = 'replica',
): IpamResult<T> {
  if (result.ok) return result;
  const cause = result.error.code;
  const code = publicCodeOf(cause) ?? fallback;
  const message = messageOfCode(cause, kind) ?? result.error.message;
  return { ok: false, error: { ...result.error, code, message, ...(code !== cause && { cause }) } };
}

/** Like `withPublicCode`, with the advice for a peer of `openRanges`. */
export function withPeerCode<T>(result: Result<T>, fallback?: IpamErrorCode): IpamResult<T> {
  return withPublicCode(result, fallback, 'peer');
}

function publicCodeOf(cause: string): IpamErrorCode | undefined {
  if (cause.startsWith('storage-')) return 'storage';
  const codes = Object.keys(errorCodes) as IpamErrorCode[];
  return codes.find((code) => code === cause || errorCodes[code].includes(cause));
}

/** The refusal of a call that its signal ended. */
export function refuseAborted(): IpamResult<never> {
  return refuse('aborted', 'The caller aborted the call.');
}

/** The refusal of a replica that is leaving, has left, was forgotten or was revoked. */
export function refuseRemoved(): IpamResult<never> {
  return refuse(
    'left',
    'This replica is leaving its cluster, or was removed. Use another replica. If `replicas` lists this one, close it and open it again. With invitations, open an empty `stateDir` with `join`.',
  );
}

/** Like `refuseRemoved`, for a peer of `openRanges`. */
export function refusePeerRemoved(): IpamResult<never> {
  return refuse(
    'left',
    'This peer has left its cluster or was removed, so other peers may have its ranges. Stop what uses them, and join with an empty `stateDir`.',
  );
}

/** The refusal of a call after `close`. */
export function refuseClosed(): IpamResult<never> {
  return refuse(
    'stopped',
    'This replica is closed. Call openIpam with the same `stateDir` to reopen it.',
  );
}
