// The list of benchmarks. Their scripts' default options give the published figures.

/** A script that main.ts starts. */
export interface Script {
  readonly file: string;
  /** Its options with their defaults, for the help. */
  readonly options?: string;
  readonly nodeFlags?: readonly string[];
  readonly needsRoot?: boolean;
  /** The programs that it needs and does not download. */
  readonly programs?: readonly string[];
}

const hostLocal = '/usr/lib/cni/host-local';

/** The sections of the report, in order. */
export const sections = {
  cni: {
    title: 'The CNI plugin beside its peers',
    file: 'cni.ts',
    options: '--whereabouts PATH, --quick',
    programs: [hostLocal],
  },
  small: {
    title: 'A burst in a small pool',
    file: 'smallPool.ts',
    options: '--whereabouts PATH, --nodes 12, --idle 45',
  },
  sizes: { title: 'An ADD by the size of the range', file: 'rangeSizes.ts', programs: [hostLocal] },
  ranges: { title: 'Ranges beside etcd', file: 'ranges.ts', options: '--crowd 30' },
  waits: { title: 'The waits of a peer beside etcd', file: 'waits.ts', options: '--runs 9' },
  ipam: {
    title: 'The replicated allocator beside etcd',
    file: 'ipam.ts',
    options: '--names 50000',
  },
  start: {
    title: 'Starting Docker containers',
    file: 'dockerStart.ts',
    options: '--runs 7, --beside 30,300',
    needsRoot: true,
  },
  flannel: {
    title: "Container traffic beside flannel's design",
    file: 'flannel.ts',
    options: '--runs 400',
    needsRoot: true,
    programs: ['cc'],
  },
  throughput: {
    title: 'Throughput of the encrypted tunnel',
    file: 'throughput.ts',
    options: '--runs 15',
    needsRoot: true,
    programs: ['iperf3', 'wg'],
  },
  agents: {
    title: 'Agents by cluster size',
    file: 'scale.ts',
    options: '--nodes 10,100, --idle 60',
    needsRoot: true,
  },
  held: {
    title: 'An agent with many addresses',
    file: 'held.ts',
    options: '--held 1000,10000, --idle 60',
  },
  large: {
    title: 'An agent among thousands of members',
    file: 'largeCheckpoint.ts',
    options: '--nodes 1000,5000, --idle 60',
  },
  thousands: {
    title: 'Scale, simulated',
    file: 'thousands.ts',
    options: '--nodes 100,1000',
    nodeFlags: ['--max-old-space-size=18000', '--max-semi-space-size=128'],
  },
} as const satisfies Record<string, Script & { readonly title: string }>;

export type SectionName = keyof typeof sections;
export const sectionNames = Object.keys(sections) as readonly SectionName[];

/** Scripts that only print. README.md says what rests on each. */
export const tuningAids: Readonly<Record<string, Script>> = {
  checkpoints: {
    file: 'checkpoints.ts',
    options: '--nodes 100, --days 120, --entries 1024',
    nodeFlags: ['--expose-gc', '--max-old-space-size=12000', '--max-semi-space-size=64'],
  },
  sets: { file: 'guardianSets.ts' },
  workers: { file: 'workers.ts', options: '--count 1000' },
  log: { file: 'nameLog.ts', options: '--idle 120', needsRoot: true },
};
