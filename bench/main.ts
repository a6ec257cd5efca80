// All benchmarks of the page, one after the other: `npm run bench -- --help` says how.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { logProgress } from './page.ts';

/** A benchmark. `flags`: what Node needs besides. */
interface Benchmark {
  readonly file: string;
  readonly what: string;
  readonly flags?: readonly string[];
}

/** What each benchmark measures, and how long it takes on two idle CPUs. */
const benchmarks: Readonly<Record<string, Benchmark>> = {
  cni: { file: 'cni.ts', what: 'the plugin beside release 0.1.2 and its peers: five minutes' },
  small: {
    file: 'smallPool.ts',
    what: '50 ADDs at once in a small pool of 12 nodes: three minutes',
  },
  account: { file: 'account.ts', what: 'the calls and CPU of one write and one grant: a minute' },
  sizes: { file: 'rangeSizes.ts', what: 'an ADD in a /24, a /22 and a /64: half a minute' },
  singles: { file: 'singleBlocks.ts', what: '100 and 1,000 single-address blocks: four minutes' },
  held: {
    file: 'held.ts',
    what: 'an agent with 1,000 and 10,000 allocated addresses: two minutes',
  },
  listing: { file: 'listing.ts', what: '`addr ls --all` on 20 agents: two minutes' },
  cluster: {
    file: 'cluster.ts',
    what: 'agents in clusters of 3, 10, 20 and 50: a quarter of an hour',
  },
  members: {
    file: 'members.ts',
    what: 'agents that know of 50, 1,000 and 5,000 members: ten minutes',
  },
  large: {
    file: 'largeCheckpoint.ts',
    what: 'a checkpoint of 1,000 and 5,000 members, beside 0.3.0: a quarter of an hour',
  },
  crowd: {
    file: 'crowd.ts',
    what: 'hundreds of simulated nodes that join at once: six minutes',
    // A thousand nodes have five million entries between them.
    flags: ['--max-old-space-size=12000', '--max-semi-space-size=256'],
  },
  thousands: {
    file: 'thousands.ts',
    what: 'a thousand simulated nodes that join one by one: two minutes',
    flags: ['--max-old-space-size=18000', '--max-semi-space-size=128'],
  },
  churn: {
    file: 'churn.ts',
    what: 'a month in which half of the simulated nodes are replaced each day: a quarter of an hour',
    flags: ['--max-old-space-size=12000', '--max-semi-space-size=64'],
  },
  replacements: {
    file: 'replacements.ts',
    what: "a joining node's database while 320 real agents are replaced: twenty minutes",
  },
  checkpoints: {
    file: 'checkpoints.ts',
    what: 'four months of such replacements with checkpoints: about two hours',
    flags: ['--expose-gc', '--max-old-space-size=12000', '--max-semi-space-size=64'],
  },
  library: { file: 'library.ts', what: 'the import of the library beside 0.1.2: a minute' },
  durable: { file: 'durable.ts', what: '1,000 and 10,000 durable allocations: two minutes' },
  ipam: { file: 'ipam.ts', what: '50,000 names on three replicas, beside etcd: two minutes' },
  ranges: { file: 'ranges.ts', what: 'three peers fill a /16 with /24s, beside etcd: a minute' },
  workers: {
    file: 'workers.ts',
    what: '1,000 ephemeral workers join, die and are removed: 50 minutes',
  },
  waits: { file: 'waits.ts', what: 'what the program of a peer waits for, beside etcd: a minute' },
  log: {
    file: 'nameLog.ts',
    what: 'idle replicas and a slow leader, beside 0.3.0, as root: four minutes',
  },
  names: {
    file: 'names.ts',
    what: 'a sticky name moves between three agents: a minute',
  },
  unattended: {
    file: 'unattended.ts',
    what: 'a simulated week of deaths and joins without an operator: a quarter of an hour or more',
    flags: ['--max-old-space-size=8000', '--max-semi-space-size=64'],
  },
  simulator: {
    file: 'simulator.ts',
    what: 'simulated seeds per CPU minute, beside 0.1.2: a minute',
  },
  sets: { file: 'guardianSets.ts', what: 'four or six guardians, simulated: seconds' },
  routes: { file: 'routes.ts', what: 'the tunnel to 100 and 1,000 members, as root: seconds' },
  throughput: {
    file: 'throughput.ts',
    what: 'a tunnel beside one that is set up by hand, as root: two minutes',
  },
  flannel: {
    file: 'flannel.ts',
    what: "container traffic beside flannel's design, as root: two minutes",
  },
  dns: { file: 'dns.ts', what: 'the delay and idle cost of names, as root: 15 minutes' },
  repair: {
    file: 'repair.ts',
    what: 'the return of deleted routes and rules, as root: four minutes',
  },
  drain: {
    file: 'drain.ts',
    what: "how soon a drained node's address serves elsewhere: two minutes",
  },
  zones: { file: 'zones.ts', what: 'a pool per zone for 3 and 30 zones, simulated: seconds' },
  docker: { file: 'docker.ts', what: "calls of Docker's driver: seconds" },
  start: {
    file: 'dockerStart.ts',
    what: "container starts beside Docker's own networks, as root: a quarter of an hour",
  },
  page: { file: 'liveMap.ts', what: 'the agent with its live map open in Chromium: four minutes' },
  weight: {
    file: 'weight.ts',
    what: 'start-up CPU and idle cost beside 0.2.0: four minutes',
  },
  scale: {
    file: 'scale.ts',
    what: '15 and 150 agents, replaced and restarted, as root, in 24 GB: 50 minutes on two cores',
  },
  idle: {
    file: 'idleBySize.ts',
    what: 'idle agents in clusters of 15 and 150, as root, in 24 GB: 20 to 40 minutes on two cores',
  },
  floor: {
    file: 'floor.ts',
    what: "the share of Hedgerow's own code in a start and a burst: four minutes",
  },
  slow: {
    file: 'slowNodes.ts',
    what: 'a slow guardian and nine starved agents, beside 0.3.0: seven minutes',
  },
  bytes: { file: 'bytes.ts', what: 'bytes of a register: seconds' },
};

const names = Object.keys(benchmarks);
const help = `Usage: npm run bench [-- --write] [--only ${names.join('|')}] [options of that one]

Runs benchmarks and prints tables. Progress goes to standard error.
  --write   rewrites the measured sections of bench/README.md and their plots, then docs/reference/benchmarks.md and the figures in README.md
  --only    one of:
${names.map((name) => `              ${name.padEnd(11)}${benchmarks[name]?.what}`).join('\n')}
Options of cni: --whereabouts PATH (of its executable; adds it, on a real API server), --quick (a short run),
                --reuse (reports the samples of the last run again)
Options of small: --whereabouts PATH
Options of singles: --idle 60
Options of held: --held 1000,10000, --idle 180
Options of cluster: --nodes 3,10,20,50, --idle 60, --quick
Options of members: --nodes 50,1000,5000, --idle 60
Options of large: --nodes 1000,5000, --idle 90
Options of crowd: --nodes 10,50,100,300, --links 1,50, --troubles 300
Options of thousands: --nodes 1000
Options of churn: --nodes 100, --days 30, --own-replicas (nodes share no replicas: slower)
Options of replacements: --count 320, --entries 256
Options of checkpoints: --nodes 100, --days 120, --entries 1024
Options of ipam: --names 50000
Options of ranges: --crowd 30 (adds that many peers that start at once)
Options of workers: --count 1000
Options of waits: --runs 9
Options of log: --idle 120
Options of unattended: --days 7, --seed 1
Options of simulator: --seeds 15
Options of throughput: --routes wireguard (or vxlan), --runs 15
Options of flannel: --runs 400
Options of start: --runs 9, --beside 30,300
Options of dns: --runs 10, --idle 600
Options of repair: --runs 5
Options of docker: --runs 300
Options of weight: --runs 9, --nodes 20, --idle 60
Options of scale and idle: --nodes 15,150, --idle 60, --logs DIRECTORY (for the agents' logs)
Options of page: --nodes 5, --seconds 20`;

const args = process.argv.slice(2);
const at = args.indexOf('--only');
const only = at < 0 ? undefined : (args.splice(at, 2)[1] ?? '');
// Options other than `--write` are those of one benchmark.
const unexpectedOption = only === undefined ? args.find((arg) => arg !== '--write') : undefined;

if (args.some((arg) => arg === '--help' || arg === '-h')) {
  process.stdout.write(`${help}\n`);
} else if (
  (only !== undefined && benchmarks[only] === undefined) ||
  unexpectedOption !== undefined
) {
  const unknownItem =
    unexpectedOption === undefined
      ? `benchmark "${only}"`
      : `option ${unexpectedOption} without --only`;
  process.stderr.write(`There is no ${unknownItem}.\n\n${help}\n`);
  process.exitCode = 2;
} else {
  for (const name of only === undefined ? names : [only]) runBenchmark(name);
}

function runBenchmark(name: string): void {
  const { file = '', what = '', flags = [] } = benchmarks[name] ?? {};
  logProgress(what);
  const script = fileURLToPath(new URL(file, import.meta.url));
  const command = [...process.execArgv, ...flags, script, ...args];
  const { status } = spawnSync(process.execPath, command, { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
  process.stdout.write('\n');
}
