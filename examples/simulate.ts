// Runs the simulator under faults, with a custom workload and a custom invariant. See docs/how-to/simulator.md.
// Run it with `npm run example -- simulate`.
import {
  allCheckers,
  type Checked,
  type Checker,
  check,
  type FaultEvent,
  nodeAt,
} from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';

/** A deployment that starts ten containers on one node at once, a few times an hour. */
const deploy: FaultEvent = {
  name: 'deploy',
  args: [{ name: 'node', says: 'number of the node', least: 0, most: 1023 }],
  hourly: () => 4,
  draw: (random) => [random.below(1024)],
  play(cluster, [pick]) {
    const node = nodeAt(cluster, pick);
    for (let each = 0; each < 10; each += 1) node.containers.add();
    return `${node.name} gets ten containers`;
  },
};

/** Checks that at most this many ADDs fail on any node. */
function patient(most: number): Checker {
  return {
    invariant: 'P1',
    says: `at most ${most} ADDs of a node fail`,
    settled(cluster) {
      const node = cluster.nodes.find(({ containers }) => containers.failures > most);
      return node && `${node.containers.failures} ADDs failed on ${node.name}`;
    },
  };
}

/** Throws at the first violation, with the shortest run that reproduces it. */
export function trial(most: number): Checked {
  return check({
    preset: mainMix,
    seeds: 2,
    pools: [{ name: 'default', prefix: '10.32.0.0/20', blockLength: 26, subnet: 'pool' }],
    nodes: 4,
    faults: { lose: 0.05, crash: 2, partition: 1 },
    faultEvents: [deploy],
    checkers: () => [...allCheckers(), patient(most)],
  });
}

if (process.argv[1] === import.meta.filename) {
  const { runs, steps, coverage } = trial(100);
  console.log(
    `${runs} runs, ${steps} steps, ${coverage.faults.get('deploy')} deployments: all invariants held`,
  );
}
