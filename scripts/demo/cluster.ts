// A cluster of agents as processes: made by `init` and `join`, as people do it.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type AgentPaths,
  type AgentProcess,
  type CommandPrefix,
  startAgent,
} from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { type CniAnswer, callCni } from '../../tests/support/cni.ts';
import { mustRun } from '../../tests/support/run.ts';

const bin = fileURLToPath(new URL('../../dist/bin/', import.meta.url));

/** What the build left. */
const hedgerow: string = join(bin, 'hedgerow');
const plugin: string = join(bin, 'hedgerow-ipam');
export const pluginDir: string = bin.replace(/\/$/, '');

/** One node of the demo. */
export interface Node {
  readonly place: AgentPaths;
  /** Options of every command that needs to know where the node is reached. */
  readonly reach: readonly string[];
  /** Options of its agent. */
  readonly options: readonly string[];
  agent: AgentProcess;
}

/** What a node is made of. */
interface NodeOptions {
  readonly name: string;
  /** The multiaddr to listen on. */
  readonly listen: string;
  /** The multiaddr that other nodes connect to. Default: `listen`. */
  readonly advertise?: string;
  readonly options?: readonly string[];
  /** Runs the node inside a network namespace. */
  readonly prefix?: CommandPrefix;
}

/** A cluster that grows. */
export interface Cluster {
  readonly nodes: readonly Node[];
  /** The first node makes the cluster, each further one joins by a token of the first. */
  addNode(options: NodeOptions): Promise<Node>;
  restart(node: Node): Promise<void>;
}

/** No node yet. `pools`: as `hedgerow init --pool` takes them. */
export function createCluster(base: string, pools: readonly string[], cleanup: Cleanup): Cluster {
  const nodes: Node[] = [];
  const start = (node: Omit<Node, 'agent'>): AgentProcess =>
    startAgent(hedgerow, node.place, [...node.reach, ...node.options]);
  return {
    nodes,
    async addNode(options) {
      const spec = describeNode(base, options);
      const first = nodes[0];
      if (first === undefined) {
        const poolArgs = pools.flatMap((pool) => ['--pool', pool]);
        await runHedgerow(spec, [
          'init',
          ...poolArgs,
          '--state',
          spec.place.stateDir,
          ...spec.reach,
        ]);
      } else {
        const tokenArgs = ['token', 'create', '--run', first.place.runDir];
        const token = (await runHedgerow(first, tokenArgs)).trim();
        await runHedgerow(spec, ['join', token, '--state', spec.place.stateDir]);
      }
      const node: Node = { ...spec, agent: start(spec) };
      nodes.push(node);
      cleanup.add(`agent ${options.name}`, () => node.agent.kill());
      await node.agent.untilReady();
      return node;
    },
    async restart(node) {
      await node.agent.kill();
      node.agent = start(node);
      await node.agent.untilReady();
    },
  };
}

function describeNode(base: string, options: NodeOptions): Omit<Node, 'agent'> {
  const directory = join(base, options.name);
  mkdirSync(directory);
  const place: AgentPaths = {
    name: options.name,
    stateDir: join(directory, 'state'),
    runDir: join(directory, 'run'),
    logFile: join(directory, 'log'),
    ...(options.prefix === undefined ? {} : { prefix: options.prefix }),
  };
  const reach = ['--listen', options.listen, '--advertise', options.advertise ?? options.listen];
  return { place, reach, options: options.options ?? [] };
}

/** Runs a `hedgerow` command where the node lives. */
export async function runHedgerow(
  node: Pick<Node, 'place'>,
  args: readonly string[],
): Promise<string> {
  const [program = hedgerow, ...rest] = [...(node.place.prefix ?? []), hedgerow, ...args];
  return (await mustRun(program, rest)).stdout;
}

/** The network configuration that `ipam` passes to the plugin. */
export function ipamInput({ place: { runDir } }: Node): Readonly<Record<string, unknown>> {
  return { cniVersion: '1.0.0', name: 'pods', ipam: { type: 'hedgerow-ipam', runDir } };
}

/** Calls our plugin by itself, as a main plugin would. */
export function callIpam(node: Node, verb: 'ADD' | 'DEL', containerId: string): Promise<CniAnswer> {
  const config = ipamInput(node);
  const { prefix } = node.place;
  return callCni({ plugin, verb, config, containerId, ...(prefix ? { prefix } : {}) });
}
