/**
 * Reads and validates the input that every CNI verb needs, from standard input and the environment. Each verb reads the
 * rest of the network configuration itself, so that DEL works even if that part is invalid.
 */
import { ok } from '@hedgerow/core';
import {
  type Attachment,
  checkAttachment,
  checkContainerId,
  checkIfname,
  checkNetworkName,
  defaultRunDir,
} from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { type CniResult, cniError } from './errors.ts';
import { badField, isObject, type JsonObject, readObject, readText } from './fields.ts';

/** The size limit of standard input. The largest input is that of GC, which lists all attachments of a node. */
const maxInputBytes: number = 4 * 1024 * 1024;

/** Standard input as a JSON object. */
export function readConfig(port: Port, mayBeEmpty: boolean = false): CniResult<JsonObject> {
  const text = port.readInput(maxInputBytes);
  if (text === undefined) {
    const details = `the limit for a network configuration is ${maxInputBytes} bytes`;
    return cniError('decode', 'standard input is too long', details);
  }
  if (text.trim() === '' && mayBeEmpty) return ok({});
  if (text.trim() === '')
    return cniError(
      'decode',
      'standard input is empty',
      'pass the network configuration on standard input',
    );
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return cniError('decode', 'standard input is not JSON', why);
  }
  if (isObject(parsed)) return ok(parsed);
  return cniError('decode', 'standard input is not a JSON object', 'it must be an object');
}

/** The extra CNI variables that a verb requires. No verb requires `CNI_PATH`. */
export interface RequiredVariables {
  readonly netns: boolean;
}

/** Reads and validates the attachment, from the CNI variables and the network's name. */
export function readAttachment(
  port: Port,
  config: JsonObject,
  needs: RequiredVariables,
): CniResult<Attachment> {
  const names = ['CNI_CONTAINERID', 'CNI_IFNAME', ...(needs.netns ? ['CNI_NETNS'] : [])];
  const missing = names.filter((name) => (port.env(name) ?? '') === '');
  if (missing.length > 0) {
    const msg = `required environment variables are missing: ${missing.join(', ')}`;
    return cniError('environment', msg, 'the container runtime sets them');
  }
  const network = readNetwork(config);
  if (!network.ok) return network;
  const containerId = port.env('CNI_CONTAINERID') ?? '';
  const ifname = port.env('CNI_IFNAME') ?? '';
  const checked = checkAttachment({ network: network.value, containerId, ifname });
  if (checked.ok) return checked;
  const isIfnameInvalid = checkContainerId(containerId).ok && !checkIfname(ifname).ok;
  return badVariable(isIfnameInvalid ? 'CNI_IFNAME' : 'CNI_CONTAINERID', checked.error.message);
}

function badVariable(name: string, details: string): ReturnType<typeof cniError> {
  return cniError('environment', `${name} is not valid`, details);
}

/** The network's name. */
export function readNetwork(config: JsonObject): CniResult<string> {
  const name = readText(config.name, 'name');
  if (!name.ok) return name;
  if (name.value === undefined) return badField('name', 'the name of the network');
  const checked = checkNetworkName(name.value);
  if (checked.ok) return checked;
  return cniError('config', 'name is not valid', checked.error.message);
}

/** `ipam.runDir`, an absolute path without `.` and `..`, without a slash at its end. */
export function readRunDir(config: JsonObject): CniResult<string> {
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const text = readText(ipam.value.runDir, 'ipam.runDir');
  if (!text.ok) return text;
  const path = (text.value ?? defaultRunDir).replace(/\/+$/, '');
  const isValid = /^(\/[^/\0]+)+$/.test(path) && !/\/\.\.?(\/|$)/.test(path);
  return isValid ? ok(path) : badField('ipam.runDir', 'an absolute path without "." and ".."');
}
