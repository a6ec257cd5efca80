/** One call of the plugin: reads the request, runs its verb, prints one answer, gives the exit status. */
import { ok } from '@hedgerow/core';
import { startAgentAdvice } from '@hedgerow/core/internal/claims';
import { buildErrorAnswer, buildVersionAnswer } from './contract/answer.ts';
import { chainedResult } from './contract/chain.ts';
import { type CniError, type CniResult, cniError, errorCode } from './contract/errors.ts';
import { type JsonObject, readText } from './contract/fields.ts';
import { readConfig } from './contract/input.ts';
import { describeNetwork } from './contract/networkFiles.ts';
import {
  aboutText,
  atLeast,
  type CniVersion,
  isSupported,
  newestVersion,
  supportedVersions,
} from './contract/versions.ts';
import type { Port } from './port.ts';
import { add } from './verbs/add.ts';
import { check } from './verbs/check.ts';
import { del } from './verbs/del.ts';
import { gc } from './verbs/gc.ts';
import type { Verb } from './verbs/request.ts';
import { status } from './verbs/status.ts';

interface KnownVerb {
  readonly run: Verb;
  /** The first version of the CNI specification that has this verb. */
  readonly since: CniVersion;
  /** True if the verb does nothing when the plugin runs as the last entry of a chain. */
  readonly isChained?: boolean;
}

const verbs: ReadonlyMap<string, KnownVerb> = new Map([
  ['ADD', { run: add, since: '0.3.0', isChained: true }],
  ['DEL', { run: del, since: '0.3.0', isChained: true }],
  ['CHECK', { run: check, since: '0.4.0', isChained: true }],
  ['GC', { run: gc, since: '1.1.0' }],
  ['STATUS', { run: status, since: '1.1.0' }],
]);

/**
 * Runs one request and returns the exit status: 0, or 1 with an error on standard output. Without a verb it describes itself and
 * reads nothing.
 */
export function main(port: Port): number {
  if ((port.env('CNI_COMMAND') ?? '') === '') {
    port.log(aboutText);
    return 0;
  }
  const call: CallState = { version: newestVersion, undo: () => undefined };
  let result: CniResult<JsonObject | undefined>;
  try {
    result = runVerb(port, call);
  } catch (error) {
    const why = error instanceof Error ? `${error.message}\n${error.stack ?? ''}` : String(error);
    result = cniError('internal', 'the plugin failed; please report it', why);
  }
  if (!result.ok) return fail(port, call.version, rewordForPod(port, result.error));
  if (result.value === undefined || port.answer(`${JSON.stringify(result.value)}\n`)) return 0;
  call.undo();
  port.log('hedgerow-ipam: cannot write the result to standard output: nothing was allocated');
  return 1;
}

/** On Kubernetes the kubelet starts the agent. Only its runtimes pass a pod's uid. */
function rewordForPod(port: Port, error: CniError): CniError {
  if (!port.env('CNI_ARGS')?.includes('K8S_POD_UID=')) return error;
  const advice = 'check its pod on this node, in the DaemonSet hedgerow';
  return { ...error, details: error.details.replace(startAgentAdvice, advice) };
}

function fail(port: Port, version: CniVersion, error: CniError): number {
  port.answer(`${JSON.stringify(buildErrorAnswer(version, error))}\n`);
  port.log(`hedgerow-ipam: ${error.msg}: ${error.details}`);
  return 1;
}

/** State that `runVerb` fills in for `main`. */
interface CallState {
  /** The CNI version in which to answer. */
  version: CniVersion;
  /** Releases the allocated addresses if the result cannot be written. */
  undo: () => void;
}

function runVerb(port: Port, call: CallState): CniResult<JsonObject | undefined> {
  const startedAtMs = port.nowMs();
  const command = port.env('CNI_COMMAND') ?? '';
  const config = readConfig(port, command === 'VERSION');
  if (!config.ok) return config;
  if (command === 'VERSION') return answerVersion(config.value);
  const versionResult = readVersion(config.value, command);
  if (!versionResult.ok) return versionResult;
  const version = versionResult.value;
  call.version = version;
  const verb = verbs.get(command);
  if (verb === undefined) {
    const msg = `CNI_COMMAND ${JSON.stringify(command)} is not known`;
    return cniError('environment', msg, `use one of ${[...verbs.keys(), 'VERSION'].join(', ')}`);
  }
  if (!atLeast(version, verb.since))
    return cniError(
      'version',
      `${command} needs CNI ${verb.since}`,
      `the request has cniVersion ${version}`,
    );
  const prevResult = verb.isChained ? chainedResult(config.value, command) : undefined;
  if (prevResult !== undefined) return ok(command === 'ADD' ? prevResult : undefined);
  const onUndelivered = (undo: () => void): void => {
    call.undo = undo;
  };
  const result = verb.run({ port, version, config: config.value, startedAtMs, onUndelivered });
  if (result.ok || result.error.code !== errorCode.config) return result;
  const { msg, details } = result.error;
  return cniError('config', msg, details + describeNetwork(port.files, config.value));
}

/** Answers VERSION. The CNI specification treats a configuration without a version as CNI 0.1.0. */
function answerVersion({ cniVersion }: JsonObject): CniResult<JsonObject> {
  const requested = readText(cniVersion, 'cniVersion');
  return requested.ok ? ok(buildVersionAnswer(requested.value ?? '0.1.0')) : requested;
}

/** The request's CNI version. DEL prints no result and accepts any, so that cleanup after a refused ADD succeeds. */
function readVersion({ cniVersion }: JsonObject, command: string): CniResult<CniVersion> {
  const requested = readText(cniVersion, 'cniVersion');
  const checked = requested.ok ? checkVersion(requested.value) : requested;
  return checked.ok || command !== 'DEL' ? checked : ok(newestVersion);
}

function checkVersion(requested: string | undefined): CniResult<CniVersion> {
  if (requested === undefined) {
    const details = `add it to the network configuration; supported versions: ${supportedVersions.join(', ')}`;
    return cniError('version', 'cniVersion is missing', details);
  }
  if (isSupported(requested)) return ok(requested);
  const msg = `version ${JSON.stringify(requested)} of CNI is not supported`;
  const details = `set cniVersion to 0.3.1, or to another that your runtime knows; this plugin supports ${supportedVersions.join(', ')}`;
  return cniError('version', msg, details);
}
