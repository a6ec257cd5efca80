// The operator's routes: backup, restore, and the recovery of a lost majority.
import { type Ipam, must } from 'hedgerow';
import { HttpError, type Routes } from './http.ts';

/** The routes that README.md uses after a loss of volumes. */
export function recoveryRoutesOf(ipam: Ipam): Routes {
  return {
    'GET /backup': async () => must(await ipam.export()),
    'POST /restore': async (_, file) => restore(ipam, JSON.stringify(file)),
    'GET /replicas': async () =>
      ipam.agent
        .members()
        .filter(({ isGone }) => !isGone)
        .map(({ member, name, connected }) => ({ id: member, name, connected })),
    'POST /recover': async (_, { lost }) => {
      if (!Array.isArray(lost)) throw new HttpError(400, '`lost` must list the lost replicas.');
      must(await ipam.remove(lost.map(String), { force: true }));
      return must(await ipam.export({ allowStale: true }));
    },
    'POST /resume': async (_, file) =>
      must(await ipam.import(JSON.stringify(file), { adopt: true, complete: true })),
  };
}

async function restore(ipam: Ipam, backup: string): Promise<unknown> {
  // A backup may lack the latest peers, so only /resume confirms that the list is complete.
  const options = { adopt: true };
  const first = await ipam.import(backup, options);
  if (first.ok || first.error.pools === undefined) return must(first);
  // The new cluster has the pools of main.ts, without the changes that were made later.
  for (const pool of first.error.pools) must(await ipam.setPool(pool));
  return must(await ipam.import(backup, options));
}
