/**
 * Keeps the open join tokens that `up` has printed, so that a repeated `up` prints them again and creates no others.
 * The agent cannot do that, because it stores no token's secret. The file lies beside the key that signs tokens.
 */
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { callAgent, type TokenRequest } from '../../../api/index.ts';
import type { TokenReport } from '../../../contract/tokens.ts';
import {
  type DecodedToken,
  decodeToken,
  encodeToken,
} from '../../../member/identity/token/index.ts';
import { removeDurably, writeDurably } from '../../../support/disk.ts';
import { textOrEmpty } from '../../../support/files.ts';
import type { Config } from '../../config/index.ts';
import type { TokenRoleAndUses } from './nextHost.ts';

/** A token with less time left is not printed again: 12 hours, half of its lifetime. */
const minLifetimeMs = 12 * 3_600_000;

interface UsableToken extends DecodedToken {
  /** How many more hosts may join with it. Undefined if it has no use limit. */
  readonly usesLeft: number | undefined;
}

/** Returns a kept token that has exactly these terms left, or else a new one. Fails like `POST /v1/tokens`. */
export async function reuseOrCreateToken(
  { run, state }: Pick<Config, 'run' | 'state'>,
  terms: TokenRoleAndUses,
): Promise<Result<string>> {
  const reports = await callAgent(run, 'GET /v1/tokens');
  if (!reports.ok) return reports;
  const usableTokens = readUsableTokens(state, reports.value);
  const reusable = usableTokens.find((token) => isReusable(token, terms, Date.now()));
  const created = await callAgent(
    run,
    'POST /v1/tokens',
    reusable ? sameInvitationRequest(reusable) : terms,
  );
  if (!created.ok) return created;
  if (!reusable) saveTokens(state, [...usableTokens.map(encodeToken), created.value.token]);
  return ok(created.value.token);
}

/** Removes the kept tokens from the state directory. */
export function removeSavedTokens(stateDir: string): void {
  removeDurably(savedTokensPath(stateDir));
}

function savedTokensPath(stateDir: string): string {
  return join(stateDir, 'up.tokens');
}

function readUsableTokens(
  stateDir: string,
  reports: readonly TokenReport[],
): readonly UsableToken[] {
  const lines = textOrEmpty(savedTokensPath(stateDir)).split('\n');
  return lines.flatMap((line) => {
    const token = decodeToken(line);
    if (!token.ok) return [];
    const report = reports.find(({ id }) => id === token.value.invitation.id);
    if (report?.state !== 'open') return [];
    const usesLeft = report.uses === undefined ? undefined : report.uses - report.joined.length;
    return [{ ...token.value, usesLeft }];
  });
}

function isReusable(
  { invitation, usesLeft }: UsableToken,
  terms: TokenRoleAndUses,
  nowMs: number,
): boolean {
  const { role, madeAtMs, expiresAtMs } = invitation;
  const isFresh = madeAtMs <= nowMs && nowMs + minLifetimeMs <= expiresAtMs;
  return isFresh && role === terms.role && usesLeft === terms.uses;
}

/** Asks for the same invitation with the agent's current addresses and pre-shared key, which may have changed. */
function sameInvitationRequest({ signed, bearer }: DecodedToken): TokenRequest {
  const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  return { prepared: { signed: base64(signed), ...(bearer && { bearer: base64(bearer) }) } };
}

function saveTokens(stateDir: string, tokens: readonly string[]): void {
  try {
    writeDurably(savedTokensPath(stateDir), `${tokens.join('\n')}\n`, 0o600);
  } catch {
    // A full disk must not fail `up`. The token works, and the next `up` creates another.
  }
}
