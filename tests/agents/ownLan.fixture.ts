// Runs on a host with 10.131.40.3/24 on its uplink, and 10.131.41.1/24 on a bridge. Prints what each step returns.
import { must, openIpam, openRanges, type Result } from '@hedgerow/node-agent';

const [home] = process.argv.slice(2);
const placeOf = (name: string) => ({ stateDir: `${home}/${name}`, listen: [], create: true });
const outcomeOf = (result: Result<unknown>) => (result.ok ? 'ok' : result.error.message);
const pods = 'pods=10.131.40.0/22,block=24';

const founding = outcomeOf(await openRanges({ ...placeOf('peer'), pools: [pods] }));
const peer = must(
  await openRanges({ ...placeOf('peer'), pools: [`${pods},exclude=10.131.40.0/24`] }),
);
const other = must(await openRanges({ ...placeOf('other'), pools: ['pods=10.131.32.0/21'] }));
const widening = outcomeOf(await other.setPool('pods=10.131.32.0/20'));
const adding = outcomeOf(await other.setPool('more=10.131.40.0/21'));

await other.close();
const widerPods = 'pods=10.131.32.0/20';
const editing = outcomeOf(
  await openRanges({ ...placeOf('other'), pools: ['six=fd00:8::/112', widerPods] }),
);
const limited = must(
  await openRanges({
    ...placeOf('other'),
    pools: [`${widerPods},range=10.131.32.0-10.131.39.255`],
  }),
);
const lifting = outcomeOf(await limited.setPool(`${widerPods},range=default`));
const editedPools = limited.agent.pools().map(({ prefix }) => prefix);

const openSlice = (pool: string) => openRanges({ ...placeOf('slice'), pools: [pool] });
const slice = 'slice=10.131.40.0/29,block=30';
const routerOnly = outcomeOf(await openSlice('slice=10.131.40.0/31,block=31'));
const staticRouter = outcomeOf(await openSlice('slice=10.131.40.128/25,block=28'));
const ipv6Router = outcomeOf(await openSlice('slice=fd00:40::/112,block=120'));
const slicing = outcomeOf(await openSlice(slice));
const sliced = must(await openSlice(slice + /"(,exclude=.*)"/.exec(slicing)?.[1]));
const sliceRanges = must(sliced.own()).map(({ cidr }) => cidr);

const ipam = must(await openIpam({ ...placeOf('replica'), pools: ['vpn=10.131.40.0/24'] }));
const addresses = [
  await ipam.allocate('first'),
  await ipam.allocate('second'),
  await ipam.allocate('host', { requested: ['10.131.40.3'] }),
].map((each) => must(each)[0].address);

console.log(
  JSON.stringify({
    founding,
    lifting,
    widening,
    adding,
    editing,
    editedPools,
    routerOnly,
    staticRouter,
    ipv6Router,
    slicing,
    sliceRanges,
    addresses,
  }),
);
await Promise.all([peer.close(), limited.close(), sliced.close(), ipam.close()]);
