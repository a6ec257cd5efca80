// One replica of a WireGuard controller. All replicas run with the same variables, from their first start on.
import { once } from 'node:events';
import { must, openIpam } from 'hedgerow';
import { createApi } from './http.ts';
import { recoveryRoutesOf } from './recovery.ts';
import { routesOf } from './routes.ts';

function required(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`Set the environment variable ${name}.`);
  return value;
}

// A container's first process ignores SIGTERM unless it handles it. A replica can be ended at any point of its start.
const exit = (): never => process.exit();
process.on('SIGTERM', exit);

const token = required('API_TOKEN');
const ipam = must(
  await openIpam({
    stateDir: '/data/ipam',
    pools: ['vpn=10.8.0.0/20', 'vpn6=fd00:8::/112'],
    replicas: required('REPLICAS').split(','),
    secret: required('REPLICA_SECRET'),
    http: '0.0.0.0:9710', // /readyz and /metrics
  }),
);
// A removed replica serves no call. The orchestrator restarts it, and it then joins anew if it is still listed.
function restart(): void {
  console.error('This replica was removed from its cluster.');
  // The others need a moment to receive its last messages.
  setTimeout(() => process.exit(1), 2_000);
}
ipam.agent.on('left', restart);
ipam.agent.on('alarm', ({ code }) => code === 'forgotten' && restart());

const server = createApi({ ...routesOf(ipam), ...recoveryRoutesOf(ipam) }, token).listen(8080);
console.log('serving on port 8080');

await once(process.off('SIGTERM', exit), 'SIGTERM');
await once(server.close(), 'close');
await ipam.close();
