/**
 * Calls the Kubernetes API from inside a pod, with the rights of the pod's service account. One-shot commands and the
 * controller use this client, but agents do not. Every call has a deadline, and no request is sent before the server's
 * `Retry-After` has passed.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../../support/fileErrorText.ts';
import {
  type ApiAccess,
  type KubernetesRequest,
  type Reply,
  sendKubernetesRequest,
} from './exchange.ts';

/** Where every pod finds its service account. */
const accountDir = '/var/run/secrets/kubernetes.io/serviceaccount';

const defaultTiming = {
  /** The timeout for the response headers. A watch may also outlast its own timeout by this much. */
  headersMs: 10_000,
  /** The timeout for a whole response, except that of a watch. */
  totalMs: 30_000,
  /** The timeout for all attempts of one call. It is long because a newly started node has no route to the API yet. */
  patienceMs: 60_000,
  /** The server ends each watch after this time. Starting the next watch shows that the server is still reachable. */
  watchMs: 60_000,
  /** The pause after the first failure. */
  backoffMs: 1_000,
};

/** The longest `Retry-After` that the client obeys. It treats a longer one as a fault of the server. */
const maxRetryAfterMs = 600_000;

const codesByHttpStatus: Readonly<Record<number, string>> = {
  403: 'forbidden',
  404: 'not-found',
  409: 'conflict',
  410: 'expired',
  429: 'kubernetes-busy',
};

/** A client for the Kubernetes API, for use inside a pod. */
export interface KubernetesClient {
  /** The namespace of this pod. */
  readonly namespace: string;
  /**
   * Repeats a request that got 429, and a GET that got 5xx or no answer, for up to a minute. Codes: `kubernetes-down` (no answer),
   * `kubernetes-busy` (429), `forbidden`, `not-found`, `conflict`, `expired` (410), `no-pod`, and `kubernetes` for all other refusals.
   */
  request<T>(
    method: 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE',
    path: string,
    body?: unknown,
  ): Promise<Result<T>>;
  /**
   * Passes each event to `read` until the server ends the watch, and does not retry. `path` must include a query
   * string. Codes: those of `request`.
   */
  watch<T>(path: string, read: (event: T) => void, onOpen: () => void): Promise<Result<void>>;
}

/** The options of the Kubernetes client, each of which has a default. */
interface ClientOptions {
  /** Ends all requests and pauses. */
  readonly signal?: AbortSignal;
  /** The directory with the service account's credentials. */
  readonly folder?: string;
  readonly timing?: Partial<typeof defaultTiming>;
}

/**
 * Creates a Kubernetes client. It reads the service account for each request, because the token is renewed while a pod
 * runs. Code: `no-pod`.
 */
export function openKubernetes(
  env: Readonly<Record<string, string | undefined>>,
  { signal = new AbortController().signal, folder = accountDir, timing }: ClientOptions = {},
): Result<KubernetesClient> {
  const loadAccount = (): Result<Account> => readAccount(env, folder);
  const initialAccount = loadAccount();
  if (!initialAccount.ok) return initialAccount;
  return ok(
    createClient(initialAccount.value.namespace, loadAccount, signal, {
      ...defaultTiming,
      ...timing,
    }),
  );
}

type Account = ApiAccess & { readonly namespace: string };

function readAccount(
  env: Readonly<Record<string, string | undefined>>,
  folder: string,
): Result<Account> {
  const host = env['KUBERNETES_SERVICE_HOST'];
  const port = Number(env['KUBERNETES_SERVICE_PORT'] ?? 443);
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8').trim();
  try {
    if (host === undefined) throw new Error('KUBERNETES_SERVICE_HOST is not set');
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      throw new Error('KUBERNETES_SERVICE_PORT is not a port number');
    const namespace = read('namespace');
    return ok({ host, port, namespace, ca: read('ca.crt'), token: read('token') });
  } catch (error) {
    return refuse(
      'no-pod',
      `This command must run in a pod with a service account, as in deploy/kubernetes: ${fileErrorText(error)}.`,
    );
  }
}

function createClient(
  namespace: string,
  account: () => Result<Account>,
  signal: AbortSignal,
  { headersMs, totalMs, patienceMs, watchMs, backoffMs: firstDelayMs }: typeof defaultTiming,
): KubernetesClient {
  let notBeforeMs = 0;
  const send = async (
    options: Omit<KubernetesRequest, 'headersMs' | 'signal'>,
  ): Promise<Result<Reply>> => {
    const waitMs = Math.ceil(notBeforeMs - performance.now());
    if (waitMs > patienceMs)
      return refuse('kubernetes-busy', 'The Kubernetes API is overloaded and asked for a pause.');
    if (waitMs > 0) await pause(waitMs, signal);
    const access = account();
    if (!access.ok) return access;
    const reply = await sendKubernetesRequest(access.value, { ...options, headersMs, signal });
    if (reply.ok)
      notBeforeMs = Math.max(notBeforeMs, performance.now() + retryAfterMs(reply.value));
    return reply;
  };
  return {
    namespace,
    async request<T>(method: string, path: string, body?: unknown) {
      const deadlineMs = performance.now() + patienceMs;
      for (let failures = 1; ; failures += 1) {
        const reply = await send({ method, path, body, totalMs });
        const waitMs = backoffMs(Math.min(failures, 4), firstDelayMs);
        const isPastDeadline = Math.max(performance.now() + waitMs, notBeforeMs) > deadlineMs;
        if (isPastDeadline || signal.aborted || !mayRetry(method, reply))
          return reply.ok ? readReply<T>(reply.value, path) : reply;
        await pause(waitMs, signal);
      }
    },
    async watch(path, read, onOpen) {
      const reply = await send({
        method: 'GET',
        path: `${path}&timeoutSeconds=${Math.ceil(watchMs / 1000)}`,
        totalMs: watchMs + headersMs,
        stream: { onOpen, onLine: (line) => read(JSON.parse(line)) },
      });
      if (!reply.ok) return reply;
      return reply.value.status === 200 ? ok(undefined) : refusalOf(reply.value, path);
    },
  };
}

/** True if a retry is safe. After 429 the server did nothing; any other failed write may still have taken effect. */
function mayRetry(method: string, reply: Result<Reply>): boolean {
  if (!reply.ok) return method === 'GET' && reply.error.code === 'kubernetes-down';
  return reply.value.status === 429 || (method === 'GET' && reply.value.status >= 500);
}

/** Returns the wait that `Retry-After` asks for. The header holds seconds or a date (RFC 9110, 10.2.3). */
function retryAfterMs({ status, retryAfter = '' }: Reply): number {
  if (status !== 429 && status < 500) return 0;
  const isSeconds = /^\d+$/.test(retryAfter);
  const ms = isSeconds ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - Date.now();
  return ms > 0 ? Math.min(ms, maxRetryAfterMs) : 0;
}

function readReply<T>(reply: Reply, path: string): Result<T> {
  if (reply.status < 200 || reply.status >= 300) return refusalOf(reply, path);
  const answer = parseObject(reply.text);
  if (answer !== undefined) return ok(answer as T);
  return refuse(
    'kubernetes',
    `The Kubernetes response to ${path} is not JSON (HTTP ${reply.status}).`,
  );
}

/**
 * Turns an error response into a refusal. The body may be plain text, from a proxy or from API Priority and Fairness.
 */
function refusalOf({ status, text }: Reply, path: string): Result<never> {
  const why = parseObject(text)?.message ?? (text.trim().slice(0, 200) || path);
  const sentence = `Kubernetes refused (${status}): ${why}`.replace(/\.?$/, '.');
  return refuse(codesByHttpStatus[status] ?? 'kubernetes', sentence);
}

function parseObject(text: string): { readonly message?: unknown } | undefined {
  try {
    const value = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the pause before a retry. It doubles with each consecutive failure, up to 32 times `firstDelayMs`. Up to half is
 * subtracted at random, so that clients do not retry together.
 */
export function backoffMs(failures: number, firstDelayMs: number): number {
  return firstDelayMs * Math.min(2 ** (failures - 1), 32) * (1 - Math.random() / 2);
}

/** Sleeps for `ms`, or until the signal aborts. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal }).catch(() => undefined);
}
