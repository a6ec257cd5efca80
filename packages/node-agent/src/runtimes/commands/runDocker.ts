/** What `hedgerow docker` runs: the IPAM driver, and the features that follow Docker's containers. */
import { ok, type Result } from '@hedgerow/core';
import { NameWatcher } from '../../dns/commands/docker/names.ts';
import { type DriverOptions, startDriver } from '../docker/driver.ts';

/** Runs the driver until `untilStopped` resolves with the reason. Codes: those of `startDriver`. */
export async function runDriver(
  options: DriverOptions,
  untilStopped: () => Promise<string>,
): Promise<Result<undefined>> {
  const driver = await startDriver({
    ...options,
    watchContainers: (onChange) => new NameWatcher({ ...options, onChange }),
  });
  if (!driver.ok) return driver;
  const reason = await untilStopped();
  options.log.info({ reason }, 'stopping');
  await driver.value.close();
  return ok(undefined);
}
