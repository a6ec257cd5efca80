/** A fake host for tests. It keeps what the commands of this folder write, and lists it as the real programs do. */
import { must } from '@hedgerow/core';
import type { Ownership } from '@hedgerow/core/internal/ownership';
import { type Pool, parsePoolSpec } from '@hedgerow/core/internal/pool';
import type { IpOutput, RunIp } from '../support/runIp.ts';
import { type KernelAccess, notInstalledStatus } from './kernel/access.ts';
import type { KernelInputs } from './state.ts';

interface Link {
  address?: string;
  ifalias?: string | undefined;
  mtu: number;
  flags: string[];
  addr_info: { local: string; prefixlen: number; scope: string }[];
}

/** An in-memory kernel for tests. Its routes and firewall rules are IPv4 only. */
export class FakeKernel implements KernelAccess {
  readonly links: Map<string, Link> = new Map([
    [
      'eth0',
      {
        mtu: 1500,
        flags: ['UP'],
        addr_info: [{ local: '192.0.2.1', prefixlen: 24, scope: 'global' }],
      },
    ],
  ]);
  /** The rows of `ip -json` and `bridge -json`. */
  readonly rows: Record<'route' | 'blackhole' | 'rule' | 'neigh' | 'fdb', Map<string, object>> = {
    route: new Map(),
    blackhole: new Map(),
    rule: new Map(),
    neigh: new Map(),
    fdb: new Map(),
  };
  /** The rules of each nftables table. */
  readonly tables: Map<string, string[]> = new Map();
  /** The iptables rules by `TABLE CHAIN`. */
  readonly chains: Map<string, string[]> = new Map([
    ['filter FORWARD', []],
    ['nat POSTROUTING', []],
    ['raw PREROUTING', []],
  ]);
  readonly files: Map<string, string> = new Map([['/proc/sys/net/ipv4/ip_forward', '1']]);
  /** Fixed output for the commands that begin with a key. */
  readonly outputs: Map<string, string> = new Map([['systemctl', '']]);
  readonly missing: Set<string> = new Set();
  /** The programs that were started. Reads through `readIp` are not listed, because a real host caches them. */
  readonly started: string[] = [];
  readonly writes: string[] = [];
  readonly readIp: RunIp = async (args) => this.#answer('ip', args.join(' '), '');

  async run(program: string, args: readonly string[], input = ''): Promise<IpOutput> {
    this.started.push(program);
    return this.#answer(program, args.join(' '), input);
  }

  readFile(path: string): string {
    if (path === '/proc/self/net/dev') return `${[...this.links.keys()].join(':\n')}:`;
    return this.files.get(path) ?? '';
  }

  writeFile(path: string, text: string): void {
    this.writes.push(`${path}=${text}`);
    this.files.set(path, text);
  }

  /** Returns the rules that a packet meets in a shared chain and in the agent's chains, without the agent's comments. */
  rulesFrom(key: string): readonly string[] {
    const [table] = key.split(' ');
    return (this.chains.get(key) ?? [])
      .map((rule) => rule.replace(/-m comment --comment hedgerow\w\S+ /, ''))
      .flatMap((rule) =>
        rule.startsWith('-j hedgerow') ? this.rulesFrom(`${table} ${rule.slice(3)}`) : rule,
      );
  }

  /** Deletes an interface, with its neighbour entries, forwarding entries and routes. */
  deleteLink(name: string): void {
    this.links.delete(name);
    for (const kind of ['route', 'neigh', 'fdb'] as const) this.rows[kind].clear();
  }

  #answer(program: string, args: string, input: string): IpOutput {
    if (this.missing.has(program))
      return { stdout: '', stderr: 'not installed', status: notInstalledStatus };
    const fixed = [...this.outputs].find(([start]) => `${program} ${args}`.startsWith(start));
    const stdout = fixed?.[1] ?? this.#execute(program, args, input.trim().split('\n'));
    return { stdout: stdout ?? '', stderr: '', status: stdout === undefined ? 1 : 0 };
  }

  #execute(program: string, args: string, lines: readonly string[]): string | undefined {
    if (program === 'nft') return this.#nft(args);
    if (program === 'iptables-save') return this.#save();
    if (program === 'iptables-restore') return this.#restore(lines);
    if (args.includes('-json')) return JSON.stringify(this.#show(args));
    if (!args.includes('-batch')) return undefined;
    for (const line of lines) this.#change(line);
    return '';
  }

  #show(args: string): readonly object[] {
    if (args.includes('-6')) return [];
    const links = [...this.links].map(([ifname, link]) => ({ ifname, ...link }));
    if (args.includes('address show')) return links;
    if (args.includes('link show')) return links.filter(({ ifname }) => args.endsWith(ifname));
    return [...this.#rowsOf(args).values()];
  }

  #rowsOf(command: string): Map<string, object> {
    const kinds = ['blackhole', 'rule', 'neigh', 'fdb'] as const;
    return this.rows[kinds.find((kind) => command.includes(kind)) ?? 'route'];
  }

  #change(line: string): void {
    this.writes.push(line);
    const words = line.replace(/ (blackhole|to) /, ' ').split(' ');
    const [object, verb = '', name = ''] = words;
    const after = (word: string): string => words.find((_, at) => words[at - 1] === word) ?? '';
    const link = this.links.get(object === 'link' ? name : after('dev'));
    const table = after('table');
    if (object === 'link') {
      if (verb === 'add')
        this.links.set(name, { address: after('address'), mtu: 1500, flags: [], addr_info: [] });
      if (verb === 'delete') this.deleteLink(name);
      if (link && after('alias')) link.ifalias = line.split('"')[1];
      if (link && after('mtu')) Object.assign(link, { mtu: Number(after('mtu')), flags: ['UP'] });
    } else if (object === 'address' && link) {
      link.addr_info = link.addr_info.filter(({ local }) => `${local}/32` !== name);
      if (verb === 'add') link.addr_info.push({ local: name, prefixlen: 32, scope: 'global' });
    } else if (verb.startsWith('del')) {
      this.#rowsOf(line).delete(name + table);
    } else {
      const target = { dst: after('dst') || name, gateway: after('via'), lladdr: after('lladdr') };
      this.#rowsOf(line).set(name + table, { ...target, mac: name, table, protocol: '104' });
    }
  }

  #nft(args: string): string | undefined {
    if (args.startsWith('--check')) return '';
    if (args === 'list tables inet')
      return [...this.tables.keys()].map((name) => `table inet ${name}`).join('\n');
    if (args.includes('list'))
      return this.tables
        .get(/table inet (\w+)/.exec(args)?.[1] ?? '')
        ?.map((rule, at) => `${rule} # handle ${at}`)
        .join('\n');
    const commands = args.split('; ');
    for (const [, name = ''] of args.matchAll(/delete table inet (\w+)/g)) {
      this.writes.push(`nft ${name}`);
      const rules = commands.filter((command) => command.startsWith(`add rule inet ${name} `));
      if (rules.length === 0) this.tables.delete(name);
      else this.tables.set(name, rules);
    }
    return '';
  }

  #save(): string {
    const lines: string[] = [];
    for (const [key, rules] of [...this.chains].sort()) {
      const [table, chain] = key.split(' ');
      if (!lines.includes(`*${table}`)) lines.push(`*${table}`);
      lines.push(`:${chain} - [0:0]`, ...rules.map((rule) => `-A ${chain} ${rule}`));
    }
    return lines.join('\n');
  }

  #restore(lines: readonly string[]): string | undefined {
    this.writes.push('iptables-restore');
    let table = '';
    for (const line of lines) {
      if (line.startsWith('*')) table = line.slice(1);
      else if (line.startsWith(':')) this.chains.set(`${table} ${line.slice(1).split(' ')[0]}`, []);
      else if (line !== 'COMMIT' && !this.#changeChain(table, line)) return undefined;
    }
    return '';
  }

  #changeChain(table: string, line: string): boolean {
    const [, verb, chain, number, rule = ''] = /^-(.) (\S+) ?(?:(\d+) )?(.*)/.exec(line) ?? [];
    const rules = this.chains.get(`${table} ${chain}`);
    if (rules === undefined || (verb === 'D' && !rules.includes(rule))) return false;
    if (verb === 'X') return rules.length === 0 && this.chains.delete(`${table} ${chain}`);
    if (verb === 'D') rules.splice(rules.indexOf(rule), 1);
    else rules.splice(verb === 'A' ? rules.length : Number(number) - 1, 0, rule);
    return true;
  }
}

/** Pools from their specifications. */
export function testPools(...specs: readonly string[]): readonly Pool[] {
  return specs.map((spec) => must(parsePoolSpec(spec)));
}

/** The node alder with a tunnel and forwarding, and its peer birch. */
export function testInputs(changes: Partial<KernelInputs> = {}): KernelInputs {
  return {
    options: { routes: 'vxlan', forwarding: 'on', preserveSource: 'on' },
    network: 'sha256:abcdef0123456789',
    self: 'alder',
    pools: testPools('a=10.0.0.0/16'),
    view: {
      pools: ['a'],
      pieces: () => [{ prefix: '10.0.128.0/17', owner: 'birch' } as Ownership],
    },
    members: new Map([['birch', { nodeAddresses: ['192.0.2.2'], dial: [] }]]),
    isAdmitted: () => true,
    isGone: () => false,
    chooseHop: (_member, [first]) => first,
    holdings: [
      { pool: 'a', prefix: '10.0.0.0/24', use: 'committed' },
      { pool: 'a', prefix: '10.0.1.0/24', use: 'reserve' },
    ],
    fenced: [],
    fencedRanges: [],
    takeovers: new Map(),
    otherRoutes: [],
    defaultHops: [],
    networks: [],
    hostAddresses: ['192.0.2.1'],
    tunnelAddresses: ['10.0.0.2'],
    probeRoutes: [],
    script: 'absent',
    ...changes,
  };
}
