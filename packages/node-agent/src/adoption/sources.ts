/** Where containers have their addresses from until now, each as a plan. Nothing here changes anything. */
import { randomBytes } from 'node:crypto';
import { ok, type Result } from '@hedgerow/core';
import type { Allocator } from '../allocator/index.ts';
import { readAddresses } from '../docker/index.ts';
import { addressesHere } from '../leaks/index.ts';
import { newIpam } from './newIpam.ts';
import { type ReadOptions, readLeases, readOldNetwork, type Source } from './oldNetwork.ts';
import { planSteps } from './plan.ts';
import type { Foreign, Plan } from './types.ts';

/** The file of a network whose addresses host-local has. Codes: `input`, `other-ipam`, `blind`, those of `Allocator`. */
export function planHostLocal(allocator: Allocator, conf: string): Promise<Result<Plan>> {
  return planFile(allocator, conf, 'host-local', {});
}

/** The same with whereabouts. `ippools`: a file with its IPPools, or none. */
export function planWhereabouts(
  allocator: Allocator,
  conf: string,
  ippools: string | undefined,
): Promise<Result<Plan>> {
  return planFile(allocator, conf, 'whereabouts', { ippools });
}

async function planFile(
  allocator: Allocator,
  path: string,
  source: Source,
  options: ReadOptions,
): Promise<Result<Plan>> {
  const old = readOldNetwork(path, source, options);
  if (!old.ok) return old;
  const made = newIpam(allocator, old.value);
  if (!made.ok) return made;
  const leases = readLeases(old.value, options);
  const steps = await lookAt(allocator, leases.ok ? ok(leases.value.held) : leases);
  if (!steps.ok) return steps;
  if (old.value.isDone) return ok({ ...steps.value, objections: [] });
  const { ipam, text, objections } = made.value;
  return ok({ ...steps.value, file: { path, text, ipam }, objections });
}

/**
 * A network of Docker. Its containers stay there; `hedgerow docker` frees the claims when they are gone. Codes: `engine`,
 * `unknown`, `blind`.
 */
export async function planDocker(
  allocator: Allocator,
  engine: string,
  network: string,
): Promise<Result<Plan>> {
  const found = await readAddresses(engine, network);
  if (!found.ok) return found;
  const foreign = found.value.map(({ address, mac, name }) => ({
    ...{ address, name, network: 'docker', container: mac.replaceAll(':', '-') },
    // Both addresses of a container are one claim each: the driver frees them apart.
    interface: `import.${randomBytes(3).toString('hex')}`,
  }));
  const steps = await lookAt(allocator, ok(foreign));
  return steps.ok ? ok({ ...steps.value, objections: [] }) : steps;
}

async function lookAt(
  allocator: Allocator,
  foreign: Result<readonly Foreign[]>,
): Promise<Result<Pick<Plan, 'steps'>>> {
  if (!foreign.ok) return foreign;
  const here = await addressesHere();
  return here.ok ? ok({ steps: planSteps(allocator, foreign.value, here.value) }) : here;
}
