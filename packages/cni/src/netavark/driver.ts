/** One call of the driver: `create`, `setup NETNS`, `teardown NETNS` or `info`, JSON in and out, as netavark has it. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { version } from '../contract/about.ts';
import { setUp, tearDown } from './connect.ts';
import { create } from './create.ts';
import type { DriverPort } from './port.ts';
import { readConnection } from './said.ts';

/** More than the longest list of ports that Podman takes. */
const maxInputBytes = 16 * 1024 * 1024;

/** Returns the exit status: 0, or 1 with `{"error":"text"}` as the answer. */
export function drive(port: DriverPort): number {
  let result: Result<object | undefined>;
  try {
    result = answer(port);
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    result = refuse('internal', `The driver failed; please report it: ${why}`);
  }
  // Podman takes no other keys beside this one.
  if (!result.ok) port.answer(`${JSON.stringify({ error: result.error.message })}\n`);
  else if (result.value !== undefined) port.answer(`${JSON.stringify(result.value)}\n`);
  return result.ok ? 0 : 1;
}

function answer(port: DriverPort): Result<object | undefined> {
  const [verb = 'info', netns = ''] = port.words();
  if (verb === 'info') return ok({ version, api_version: '1.0.0' });
  if (verb !== 'create' && verb !== 'setup' && verb !== 'teardown')
    return refuse(
      'usage',
      `Unknown command ${JSON.stringify(verb)}. This program is a network driver that Podman runs.`,
    );
  if (isRootless(port)) return refuse('rootless', rootlessText);
  const said = parse(port.readInput(maxInputBytes) ?? '');
  if (verb === 'create') return create(port, said);
  const connection = readConnection(said);
  if (!connection.ok) return connection;
  if (netns === '') return refuse('usage', `${verb} requires the path of a network namespace.`);
  const { value } = connection;
  return verb === 'setup' ? setUp(port, value, netns) : tearDown(port, value, netns);
}

/** Podman's own word for a user namespace that it made for somebody who is not root. */
const userNamespace = '_CONTAINERS_USERNS_CONFIGURED';

function isRootless(port: DriverPort): boolean {
  return port.uid() !== 0 || port.env(userNamespace) === 'done';
}

const rootlessText =
  'Hedgerow does not support rootless containers: the addresses of this node are not valid in ' +
  'their private network. Run podman as root, or use a network with another driver.';

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
