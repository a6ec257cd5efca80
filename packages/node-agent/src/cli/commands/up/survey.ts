/** The checks and the search for runtimes with which both `up` and `down` begin. Changes nothing. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { badTimeout } from '../../ask.ts';
import { parseDuration } from '../../config/index.ts';
import type { CommandContext } from '../types.ts';
import { findCni, findPodman } from './cni.ts';
import { findDocker } from './docker.ts';
import type { Runtime } from './runtime.ts';
import { checkPlaces } from './settings.ts';

/** The runtimes that are installed and not skipped. Codes: `usage`, `install`. */
export async function survey(context: CommandContext): Promise<Result<readonly Runtime[]>> {
  const { command, io } = context;
  const { timeout, skip = [] } = command.opts<{ timeout: string; skip?: string[] }>();
  if (parseDuration(timeout) === undefined) return badTimeout(timeout);
  const skipped = skip.flatMap((names) => names.toLowerCase().split(','));
  const unknown = skipped.find((name) => !/^(docker|podman|containerd|nomad)$/.test(name));
  if (unknown !== undefined)
    return refuse('usage', `--skip takes docker, podman, containerd or nomad, not "${unknown}".`);
  const places = checkPlaces(context);
  if (!places.ok) return places;
  const engines = [
    ...(skipped.includes('docker') ? [] : await findDocker(io)),
    ...(skipped.includes('podman') ? [] : await findPodman(io)),
  ];
  const others = findCni(io, engines.length === 0 && skipped.length === 0);
  return ok([...engines, ...others.filter(({ name }) => !skipped.includes(name.toLowerCase()))]);
}
