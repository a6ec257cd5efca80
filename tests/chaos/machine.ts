// One machine of a run: its own network, processes, mounts, boot id and disk, with the built agent and plugin.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentProcess } from '../support/agentProcess.ts';
import type { Cleanup } from '../support/cleanup.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { mountLossyDisk } from '../support/lossyDisk.ts';
import { type Host, ip, type Lan } from '../support/namespaces.ts';
import { createPrivateHost } from '../support/privateHost.ts';
import { createNode, type TestNode } from '../support/testNode.ts';
import type { Ledger } from './ledger.ts';
import { Runtime } from './runtime.ts';

/** `--forget-after` is longer than any outage of a run, because forgetting a running node may duplicate addresses. */
const featureFlags: readonly string[] = [
  ...['--routes', 'host-gw', '--preserve-source', 'on', '--forget-after', '10m'],
  ...['--probe-addresses', 'on', '--hold-down-probe', 'on'],
  ...['--checkpoint-entries', '40', '--checkpoint-interval', '15s'],
  ...['--http', '127.0.0.1:9470', '--ui', '127.0.0.1:4711'],
];

/** What all machines share. */
export interface Site {
  readonly cleanup: Cleanup;
  readonly home: string;
  readonly lan: Lan;
  readonly ledger: Ledger;
  /** Aborted with the first failure of anything that runs in the background. */
  readonly failure: AbortController;
}

export interface Machine {
  readonly name: string;
  readonly network: Host;
  readonly node: TestNode;
  readonly runtime: Runtime;
  /** Of its last start. */
  agent: AgentProcess;
  /** Its member id, once it has joined. */
  id: string;
  isOn: boolean;
  /** The workload's calls in progress. */
  busy: Promise<unknown>;
  startAgent(): void;
  powerOn(): Promise<void>;
  /** Ends its containers, empties /run and loses unsynced writes. The link goes first, so that its peers see no connection close. */
  powerOff(): Promise<void>;
}

/** A machine that is no member yet. Every second one keeps offline blocks. */
export async function createMachine(site: Site, number: number): Promise<Machine> {
  const { cleanup, home, ledger } = site;
  const name = `n${number}`;
  const network = await site.lan.addHost(name, `192.0.2.${number}`);
  const disk = await mountLossyDisk(cleanup, join(home, name, 'state'), '24M');
  mkdirSync(join(home, name, 'run'));
  const host = await createPrivateHost(cleanup, join(home, name, 'run'), { on: network, name });
  await host.must('sysctl', ['net.ipv4.ip_forward=1', 'net.ipv6.conf.all.forwarding=1']);
  const node = await createNode(
    cleanup,
    home,
    name,
    host.enter,
    `/ip4/${network.address}/tcp/4710`,
  );
  const machineFlags = ['--zone', `z${number % 3}`, '--offline-blocks', `${1 - (number % 2)}`];
  const machine: Machine = {
    name,
    network,
    node,
    runtime: new Runtime(name, host, ledger),
    agent: undefined as never,
    id: '',
    isOn: false,
    busy: Promise.resolve(),
    startAgent() {
      machine.agent = node.start(...shortTimerFlags, ...featureFlags, ...machineFlags);
      void machine.agent.ended.then((code) => {
        if (code !== null && code !== 0)
          site.failure.abort(new Error(`the agent of ${name} exited with ${code}`));
      });
    },
    async powerOn() {
      await ip(network, ['link', 'set', 'eth0', 'up']);
      await ip(network, ['address', 'replace', `2001:db8::${number}/64`, 'dev', 'eth0', 'nodad']);
      // Concurrent calls of `ip netns add` race to mount /run/netns.
      await host.must('ip', ['netns', 'add', 'first']);
      machine.startAgent();
      machine.isOn = true;
    },
    async powerOff() {
      machine.isOn = false;
      await ip(network, ['link', 'set', 'eth0', 'down']);
      await machine.agent.kill();
      await machine.busy;
      for (const container of ledger.on(name)) ledger.remove(container);
      await host.reboot();
      await disk.cutPower(host.enter);
    },
  };
  return machine;
}
