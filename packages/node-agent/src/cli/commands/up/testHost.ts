/** A `Host` in memory, with Docker, Podman, containerd, Nomad and systemd. A test can kill the command before any change. */

import { basename, dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Pool, parseProperties, withProperties } from '@hedgerow/core/internal/pool';
import type { PoolReport } from '../../../contract/pools.ts';
import type { StoredMember } from '../../../member/setup/storedMember.ts';
import { scriptFile } from '../../../network/index.ts';
import { withSafeRouteMode } from '../../../network/setup/encryption.ts';
import { version } from '../../../support/version.ts';
import { parseConfigFile } from '../../config/load.ts';
import { upConfigFile, upDoneFile } from '../../config/paths.ts';
import type { Io } from '../../io.ts';
import type { FileContent, Host, LocalMember, LocalNode } from '../../system/host.ts';
import { writeOwnFiles } from '../../system/ownFiles.ts';
import { parsePools } from '../init.ts';
import { planDown } from './downPlan.ts';
import { gatherDownFacts, gatherUpFacts } from './facts.ts';
import type { DownRequest, UpRequest } from './request.ts';
import { fullStepText, type Plan, type RunOptions, runPlan } from './runner.ts';
import { planUp } from './upPlan.ts';

const member = { member: 'member-12345678', network: 'cluster-a' } as LocalMember;
const done = ok('');
const agentDown = refuse('agent-down', 'No agent answers.');

/** A token of the cluster that a fake host joins. */
export const token = { text: 'secret', cluster: 'cluster-a' };

/** The state of a fake host that persists from one command to the next. */
class State {
  files = new Map<string, FileContent>([
    ['/run/systemd/system', ''],
    ['/usr/lib/systemd/system/hedgerow.service', ''],
    ...['loopback', 'ptp', 'portmap', 'bridge'].map(
      (name) => [`/usr/lib/cni/${name}`, ''] as const,
    ),
  ]);
  programs = new Set(['ip', 'nft', 'iptables', 'dockerd', 'podman', 'containerd', 'nomad']);
  isDockerStopped = false;
  doOthersEncrypt = false;
  networks: Record<'docker' | 'podman', object[]> = { docker: [], podman: [] };
  dnsmasqVersion = '2.90';
  podmanInfo = 'netavark 5.4.2';
  cniVersions = ['0.4.0', '1.0.0'];
  /** The link types whose modules the kernel lacks. */
  unknownLinks: string[] = [];
  routes: object[] = [];
  containers: string[] = [];
  stopped: Record<'docker' | 'podman', string[]> = { docker: [], podman: [] };
  member: LocalMember | undefined;
  pools: readonly Pool[] = [];
  /** The host's ranges, in a pool with `subnet=block`. */
  ranges: string[] = [];
  peers = 0;
  durable = 0;
  keepsDurable = false;
  /** The options that the running agent read at its start. */
  agent: { readonly options: string } | undefined;
  savedRules = '-A PREROUTING -j DOCKER\n-A FORWARD -j DOCKER-USER';
  hasDriver = false;
  hasRouting = false;
  /** The forwarding scripts whose rules are in the kernel. */
  rules = new Set<string>();
  /** The changes of membership, none of which may happen twice. */
  history: string[] = [];
}

/** An in-memory `Host` for tests. Like the real programs, it refuses to create a member or a network twice. */
export class FakeHost implements Host {
  readonly state = new State();
  readonly out: string[] = [];
  readonly err: string[] = [];
  /** The number of changes after which the next one throws. */
  changesLeft = Number.POSITIVE_INFINITY;
  /** Commands that begin with this fail. */
  failing: string | undefined;

  readonly io: Io = {
    env: {},
    colour: false,
    out: (line) => this.out.push(line),
    err: (line) => this.err.push(line),
    input: async () => '',
    untilStopped: async () => 'SIGTERM',
  };

  readonly node: LocalNode = {
    currentMember: async () =>
      ok(this.state.member?.end === 'left' ? undefined : (this.state.member as StoredMember)),
    lastMember: async () => ok(this.state.member),
    damagedMember: () => undefined,
    hasState: () => this.state.member !== undefined,
    hasRunSinceBoot: () => this.state.hasRouting,
    lastCluster: () => (this.state.hasRouting ? member.network : undefined),
    isRunning: async () => this.state.agent !== undefined,
    agentVersion: async () => this.state.agent && version,
    genesisPools: () =>
      this.state.agent ? refuse('storage-busy', 'Locked.') : ok(this.state.pools),
    pools: async () => this.ask(this.state.pools as unknown as PoolReport[]),
    hasPoolSettings: async (name, settings) =>
      this.ask(
        this.state.pools
          .filter((pool) => pool.name === name)
          .every((pool) =>
            isDeepStrictEqual(pool, withProperties(pool, must(parseProperties(pool, settings)))),
          ),
      ),
    clusterId: async () => this.ask(member.network),
    peerCount: async () => this.state.agent && this.state.peers,
    mustEncrypt: async () => this.state.doOthersEncrypt,
    durableCount: async () => this.state.durable,
    keepsDurable: async () => this.state.keepsDurable,
    containers: async () => this.state.containers,
    foundCluster: async (pools) => this.admit('found', pools, 0),
    join: async (_token, { needsEncryption }) =>
      needsEncryption && !this.state.doOthersEncrypt
        ? refuse('clear-text', 'Not encrypted.')
        : this.admit('join', ['default=10.50.0.0/16'], 2),
    reconnect: async () => undefined,
    checkLeave: async () => this.ask(true),
    leave: async () => {
      if (!this.state.agent) return agentDown;
      if (this.state.peers === 0) return refuse('alone', 'No other member.');
      return this.change({ member: { ...member, end: 'left' }, agent: undefined }, 'leave');
    },
    waitUntilRunning: async () => undefined,
    waitUntilReady: async () => this.ask(true),
    waitForForwarding: async () => this.ask(true),
    ranges: () => this.state.ranges,
    waitForRanges: async () => this.state.ranges,
    networkMtu: async () => this.ask(1450),
    removeRouting: async () => this.change({ hasRouting: false, routes: [] }),
    removeRunDirectory: () => {
      for (const name of this.list('/run/hedgerow')) this.remove(`/run/hedgerow/${name}`);
    },
    archive: () => {
      this.node.removeRunDirectory();
      return this.change({ member: undefined }, 'archive');
    },
  };

  notify = this.io.err;
  callDocker: Host['callDocker'] = async () => ok([] as never);
  isInstalled: Host['isInstalled'] = (program) => this.state.programs.has(program);
  programPath: Host['programPath'] = (name) => `/usr/bin/${name}`;
  isListening: Host['isListening'] = async () => this.state.hasDriver;
  containerAddresses: Host['containerAddresses'] = async () => [];
  exists: Host['exists'] = (path) => this.state.files.has(path);
  contentAt: Host['contentAt'] = (path) => this.state.files.get(path);
  readConfig: Host['readConfig'] = (path) => parseConfigFile(this.read(path), path);
  readNetworkFile: Host['readNetworkFile'] = (path) => this.read(path);

  list(directory: string): readonly string[] {
    const paths = [...this.state.files.keys()].filter((path) => dirname(path) === directory);
    return paths.map((path) => basename(path)).sort();
  }

  read(path: string): string {
    const content = this.contentAt(path) ?? '';
    return typeof content === 'string' ? content : this.read(content.link);
  }

  write(path: string, content: FileContent): Result<void> {
    this.change();
    this.state.files.set(path, content);
    return ok(undefined);
  }

  remove(path: string): void {
    this.change();
    this.state.files.delete(path);
  }

  async exec(program: string, ...args: string[]): Promise<Result<string>> {
    const line = [program, ...args].join(' ');
    if (this.failing && line.startsWith(this.failing)) return refuse('install', `${line} failed`);
    if (program === 'env') return ok(JSON.stringify({ supportedVersions: this.state.cniVersions }));
    if (program === 'unshare')
      return this.state.unknownLinks.some((type) => args.includes(type))
        ? refuse('install', 'Error: Unknown device type.')
        : done;
    if (program.endsWith('-save') || line.startsWith('nft list chain ip '))
      return ok(this.state.savedRules);
    if (program === 'dnsmasq') return ok(`Dnsmasq version ${this.state.dnsmasqVersion}`);
    if (program === 'ip') return ok(JSON.stringify(this.state.routes));
    if (program === 'docker' || program === 'podman') return this.engine(program, args);
    if (program === 'systemctl') return this.systemctl(args);
    if (line === 'firewall-cmd --state') return done;
    if (program !== 'sh') throw new Error(`Unexpected command: ${line}`);
    const [script = '', action] = args;
    this.change();
    this.state.rules[action === 'stop' ? 'delete' : 'add'](this.read(script));
    return done;
  }

  async wouldStartDocker(): Promise<boolean> {
    return this.state.isDockerStopped;
  }

  startAgent(): Result<string> {
    const agent = this.state.agent ?? { options: this.read('/etc/hedgerow/up.yaml') };
    const routes = this.state.pools.map(({ prefix }) => ({ dst: prefix }));
    return this.change({ agent, routes, hasRouting: true });
  }

  private systemctl(args: readonly string[]): Result<string> {
    if (!this.exists('/run/systemd/system')) return refuse('install', 'No systemd.');
    if (args.includes('hedgerow-dns.service')) {
      const link = '/etc/systemd/system/multi-user.target.wants/hedgerow-dns.service';
      if (args[0] === 'enable') this.write(link, '');
      else this.remove(link);
      return done;
    }
    if (args[0] === 'stop') return this.change({ agent: undefined });
    if (args.includes('hedgerow')) return this.startAgent();
    return this.change(args.includes('hedgerow-docker.socket') ? { hasDriver: true } : {});
  }

  private engine(program: 'docker' | 'podman', args: readonly string[]): Result<string> {
    const { networks, podmanInfo } = this.state;
    const [noun, verb] = args;
    if (noun === 'ps') return ok(this.state.stopped[program].join('\n'));
    if (noun === 'info') return ok(podmanInfo);
    if (verb === 'ls' || verb === 'inspect') return ok(JSON.stringify(networks[program]));
    const others = networks[program].filter((network) => !('args' in network));
    if (verb === 'rm') return this.change({ networks: { ...networks, [program]: others } });
    if (others.length < networks[program].length) return refuse('install', 'The network exists.');
    const labels = { 'hedgerow.up': 'true' };
    const IPAM = { Driver: 'hedgerow', Config: [{ Subnet: args[args.indexOf('--subnet') + 1] }] };
    const created =
      program === 'docker'
        ? { args, Name: 'hedgerow', Driver: 'bridge', IPAM, Labels: labels }
        : { args, name: 'hedgerow', driver: 'hedgerow', labels };
    return this.change({ networks: { ...networks, [program]: [...others, created] } });
  }

  private admit(event: string, pools: readonly string[], peers: number): Result<string> {
    if (this.state.member && !this.state.member.end) return refuse('exists', 'Already a member.');
    return this.change({ member, peers, pools: must(parsePools(pools)) }, event);
  }

  private ask<T>(answer: T): Result<T> {
    return this.state.agent ? ok(answer) : agentDown;
  }

  private change(fields: Partial<State> = {}, ...events: string[]): Result<string> {
    if (this.changesLeft === 0) throw new Error('killed');
    this.changesLeft -= 1;
    Object.assign(this.state, fields);
    this.state.history.push(...events);
    return done;
  }
}

/** Gathers the facts, and plans `up`. */
export async function upPlan(
  host: Host,
  request: Partial<UpRequest> = {},
  skip: readonly string[] = [],
): Promise<Result<Plan>> {
  const facts = must(await gatherUpFacts(host, skip));
  const safe = withSafeRouteMode({ waitMs: 0, pools: [], flags: {}, env: {}, ...request }, facts);
  return safe.ok ? planUp(safe.value, facts) : safe;
}

/** Gathers the facts, and plans `down`. */
export async function downPlan(host: Host, request: DownRequest = {}): Promise<Result<Plan>> {
  return planDown(request, must(await gatherDownFacts(host, [], request.force)));
}

/** Runs a plan, by default without confirmation. */
export function run(
  host: FakeHost,
  plan: Plan,
  options: Partial<RunOptions> = {},
): Promise<Result<string>> {
  return runPlan(host, plan, {
    io: host.io,
    json: false,
    dryRun: false,
    mustConfirm: false,
    ...options,
  });
}

/** Plans and runs `up` on a fake host. Throws if the planning is refused. */
export async function up(
  host: FakeHost,
  request: Partial<UpRequest> = {},
): Promise<Result<string>> {
  return run(host, must(await upPlan(host, request)));
}

/** Plans and runs `down` on a fake host. Throws if the planning is refused. */
export async function down(host: FakeHost, request: DownRequest = {}): Promise<Result<string>> {
  return run(host, must(await downPlan(host, request)));
}

/** A host on which `up` has succeeded. */
export async function hostThatIsUp(request: Partial<UpRequest> = {}): Promise<FakeHost> {
  const host = new FakeHost();
  must(await up(host, request));
  return host;
}

/** The unit that runs the script of 0.2.0. */
export const scriptUnitFile = '/etc/systemd/system/hedgerow-forwarding.service';

/** A host as `up` of 0.2.0 left it. */
export async function hostWithScript(): Promise<FakeHost> {
  const host = await hostThatIsUp();
  host.remove(upDoneFile);
  must(
    writeOwnFiles(host, {
      [upConfigFile]: 'routes: vxlan',
      [scriptFile]: 'rules',
      [scriptUnitFile]: 'unit',
    }),
  );
  must(await host.exec('sh', scriptFile));
  return host;
}

/** The steps as a dry run prints them. */
export function linesOf(plan: Result<Plan>): readonly string[] {
  return must(plan).steps.map(fullStepText);
}

/** The code and message of a refusal. */
export function refusalOf(result: Result<unknown>): string {
  return result.ok ? 'no refusal' : `${result.error.code}: ${result.error.message}`;
}
