/**
 * Asks the API of the Kubernetes cluster that this process is a pod of, with the rights of its service account. For commands that
 * run once, and for the controller; no agent needs that API.
 */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../report/index.ts';

/** Where every pod finds its service account. */
const accountDir = '/var/run/secrets/kubernetes.io/serviceaccount';
const timeoutMs = 10_000;
/** On a node that has just started nothing leads to the API yet. */
const patienceMs = 60_000;
const pauseMs = 2_000;

/** The API, as seen from a pod. */
export interface KubernetesClient {
  /** Of this pod. */
  readonly namespace: string;
  /** Codes: `kubernetes-down` when nobody answers, `not-found`, `conflict`, and `kubernetes` for all other refusals. */
  ask<T>(method: 'GET' | 'PUT', path: string, body?: unknown): Promise<Result<T>>;
  /** Gives each event of a watch to `read` until the watch ends, which is no refusal. Codes as `ask`. */
  watch<T>(path: string, read: (event: T) => void, signal: AbortSignal): Promise<Result<void>>;
}

/** The service account, read anew for each question: its token is renewed while a pod runs. Code: `no-pod`. */
export function openKubernetes(
  env: Readonly<Record<string, string | undefined>>,
  folder: string = accountDir,
): Result<KubernetesClient> {
  const host = env['KUBERNETES_SERVICE_HOST'];
  const port = Number(env['KUBERNETES_SERVICE_PORT'] ?? 443);
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8').trim();
  try {
    if (host === undefined) throw new Error('KUBERNETES_SERVICE_HOST is not set');
    const namespace = read('namespace');
    const access = (): Access => ({ host, port, ca: read('ca.crt'), token: read('token') });
    return ok({
      namespace,
      async ask<T>(method: string, path: string, body?: unknown) {
        const deadlineMs = performance.now() + patienceMs;
        for (;;) {
          const answer = await ask<T>(access(), method, path, body);
          const isDown = !answer.ok && answer.error.code === 'kubernetes-down';
          // A write may have counted though its answer was lost.
          if (!isDown || method !== 'GET' || performance.now() > deadlineMs) return answer;
          await sleep(pauseMs);
        }
      },
      watch: (path, take, signal) => watch(access(), path, take, signal),
    });
  } catch (error) {
    return refuse(
      'no-pod',
      `This command must run in a pod with a service account, as in deploy/kubernetes: ${fileErrorText(error)}.`,
    );
  }
}

interface Access {
  readonly host: string;
  readonly port: number;
  readonly ca: string;
  readonly token: string;
}

function ask<T>(
  { host, port, ca, token }: Access,
  method: string,
  path: string,
  body: unknown,
): Promise<Result<T>> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return new Promise((resolve) => {
    const down = (error: Error): void =>
      resolve(
        refuse(
          'kubernetes-down',
          `Request to the Kubernetes API at ${host} failed: ${error.message}.`,
        ),
      );
    const options = { host, port, ca, method, path, headers, timeout: timeoutMs, agent: false };
    const call = request(options, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
      });
      response.on('error', down);
      response.on('end', () => resolve(readAnswer(response.statusCode ?? 0, text, path)));
    });
    call.on('timeout', () => call.destroy(new Error(`no answer within ${timeoutMs / 1000} s`)));
    call.on('error', down);
    call.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** A line of JSON for each event: https://kubernetes.io/docs/reference/using-api/api-concepts/ */
function watch<T>(
  { host, port, ca, token }: Access,
  path: string,
  read: (event: T) => void,
  signal: AbortSignal,
): Promise<Result<void>> {
  const headers = { authorization: `Bearer ${token}` };
  return new Promise((resolve) => {
    const down = (error: Error): void =>
      resolve(
        refuse(
          'kubernetes-down',
          `Request to the Kubernetes API at ${host} failed: ${error.message}.`,
        ),
      );
    const call = request({ host, port, ca, path, headers, signal, agent: false }, (response) => {
      const status = response.statusCode ?? 0;
      const lines = createInterface(response);
      let refused = '';
      lines.on('line', (line) => {
        if (status === 200) read(JSON.parse(line));
        else refused += line;
      });
      response.on('error', down);
      lines.on('close', () =>
        resolve(status === 200 ? ok(undefined) : readAnswer(status, refused, path)),
      );
    });
    call.on('error', down);
    call.end();
  });
}

function readAnswer<T>(status: number, text: string, path: string): Result<T> {
  try {
    const answer = JSON.parse(text);
    if (status >= 200 && status < 300) return ok(answer);
    const code = status === 404 ? 'not-found' : status === 409 ? 'conflict' : 'kubernetes';
    return refuse(code, `Kubernetes refused (${status}): ${answer.message ?? path}.`);
  } catch {
    return refuse('kubernetes', `The Kubernetes response to ${path} is not JSON (HTTP ${status}).`);
  }
}
