/**
 * Access control for the live map. Guarantees that a client without the token learns nothing, that other sites cannot
 * send requests through a browser that has the token, and that no request changes anything.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { writeDurably } from '../support/disk.ts';

/** The parts of a request that access control checks. */
interface RequestInfo {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly host?: string | undefined;
}

/** The URL to pass on to the server, without the token, or the response to send instead. */
export type AccessDecision =
  | { readonly url: string }
  | { readonly status: number; readonly message: string; readonly redirectTo?: string };

/**
 * Security headers for every response: the page loads only its own scripts and styles, and connects only to its agent.
 */
export const securityHeaders: Readonly<Record<string, string>> = {
  'cache-control': 'no-store',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/**
 * Checks a request for `/TOKEN/...`. `hostNames` are the accepted host names, besides `localhost` and IP addresses. Other
 * names are refused because an attacker's domain may resolve to this host (DNS rebinding), and a browser would treat
 * the map as part of that site.
 */
export function checkAccess(
  request: RequestInfo,
  token: string,
  hostNames: readonly string[],
): AccessDecision {
  const host = hostOf(request.host ?? '');
  if (isIP(host) === 0 && host !== 'localhost' && !hostNames.includes(host)) {
    const message = `This agent does not accept the host name "${host}". Use its IP address or localhost, also through a tunnel or a proxy.`;
    return { status: 421, message };
  }
  const [, givenToken = '', innerUrl] = /^\/([^/?]*)(\/.*)?/.exec(request.url ?? '') ?? [];
  if (!isSameToken(givenToken, token)) {
    const message =
      'Open the full URL of the live map, including its token. The agent logs it at startup.';
    return { status: 403, message };
  }
  if (request.method !== 'GET') return { status: 405, message: 'The live map is read-only.' };
  if (innerUrl !== undefined) return { url: innerUrl };
  return { status: 308, message: 'The URL must end in a slash.', redirectTo: `/${token}/` };
}

/** Compares in constant time. Hashing first also hides the token's length. */
function isSameToken(givenToken: string, token: string): boolean {
  const [one, other] = [givenToken, token].map((text) =>
    createHash('sha256').update(text).digest(),
  );
  return one !== undefined && other !== undefined && timingSafeEqual(one, other);
}

/** Extracts the lowercase host from a Host header: `[::1]:4711` gives `::1`, and `Alder:4711` gives `alder`. */
function hostOf(header: string): string {
  return header
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase();
}

/** The length of the map's secret token: 192 bits, which encode without padding. */
const tokenBytes = 24;
const tokenShape = /^[\w-]{32}$/;
/** What a power cut leaves of a token that a release up to 0.3.0 wrote. */
const zeroFilledPattern = /^\0*$/;

/**
 * Reads the secret in the live map's URL from the state directory, or creates it. It survives restarts, so bookmarks
 * and open pages keep working. A missing or empty file gets a new one. Refusals: `ui`.
 */
export function readToken(stateDir: string): Result<string> {
  const path = join(stateDir, 'ui.token');
  try {
    const token = readFileSync(path, 'utf8').trim();
    if (tokenShape.test(token)) return ok(token);
    if (!zeroFilledPattern.test(token))
      return refuse(
        'ui',
        `${path} does not contain a valid live map token. Delete it, and the agent creates a new one.`,
      );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return refuseTokenFile(path, error);
  }
  const token = randomBytes(tokenBytes).toString('base64url');
  try {
    writeDurably(path, `${token}\n`, 0o600);
    return ok(token);
  } catch (error) {
    return refuseTokenFile(path, error);
  }
}

function refuseTokenFile(path: string, error: unknown): Result<never> {
  return refuse('ui', `Cannot store the live map token in ${path}: ${(error as Error).message}`);
}
