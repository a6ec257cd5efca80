// Programs written against release 623671a, through the entry points and names of that release.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorCode, type MinimalPort, main, nodeFiles, nodePort } from '@hedgerow/cni';
import { must } from '@hedgerow/core';
import { readAgentFile } from '@hedgerow/core/claims';
import {
  type Alarm,
  createNode,
  defaultTuning,
  estateOf,
  isSettled,
  type NodeState,
  type Tuning,
  waitingOf,
} from '@hedgerow/core/cluster';
import * as codec from '@hedgerow/core/codec';
import { fakeSigner, fakeVerify, sha256Hex } from '@hedgerow/core/crypto';
import * as entries from '@hedgerow/core/entries';
import * as estate from '@hedgerow/core/estate';
import * as membership from '@hedgerow/core/membership';
import * as ownership from '@hedgerow/core/ownership';
import * as pool from '@hedgerow/core/pool';
import * as replica from '@hedgerow/core/replica';
import {
  allDeeds,
  allFaultEvents,
  bury,
  type Checker,
  Cluster,
  type Deed,
  shrink,
  simulate,
  survivableDeeds,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { type Agent, createAgent, initCluster, type Unsafe } from '@hedgerow/node-agent';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createTestNode, envOf } from '../../packages/cni/src/testPort.ts';
import { mustRun } from '../support/run.ts';

const scratch = mkdtempSync(join(tmpdir(), 'hedgerow-old-'));
afterAll(() => rmSync(scratch, { recursive: true }));

it.each([
  ['embed', /^pod-1 has 10\.9\.\d+\.\d+\/16, gateway 10\.9\.0\.1$/m],
  ['simulate', /^[1-9]\d* steps; no promise was broken$/m],
])('the example %s runs unchanged', async (name, printed) => {
  const file = join(import.meta.dirname, 'examplesV010', `${name}.ts`);
  const args = ['--conditions=hedgerow-source', file];
  const { stdout } = await mustRun(process.execPath, args, { env: { TMPDIR: scratch } });
  expect(stdout).toMatch(printed);
});

describe('moved and removed exports', () => {
  const signer = fakeSigner('a');
  const network = 'ab'.repeat(32);

  it.each([
    ['maxPredecessors', estate, entries],
    ['checkPools parsePoolSpec poolWarnings', membership, pool],
    ['decodeEntry encodeEntry maxEntryBytes strictCbor checkEntry', ownership, entries],
    ['maxAnnounced maxCertificateBytes maxPredecessors maxVersion', ownership, entries],
    ['canonicalMemberBytes canonicalRecordBytes entryId memberEntryId', ownership, entries],
    ['memberSigningBytes recordId recordSigningBytes signMember', ownership, entries],
    ['signRecord signRegister verifyEntry verifyRecord', ownership, entries],
  ])('%s are still exported from their old module', (names, before: object, now: object) => {
    for (const name of names.split(' ')) {
      expect(Reflect.get(before, name), name).toBeDefined();
      expect(Reflect.get(before, name), name).toBe(Reflect.get(now, name));
    }
  });

  it('the exported limits keep their released values', () => {
    expect(codec).toMatchObject({
      maxTextLength: 1000,
      maxPayloadBytes: codec.maxFrameBytes - 1024,
    });
    expect(membership.maxGenesisBytes).toBe(256 * 1024);
    expect(replica).toMatchObject({
      defaultDiffBytes: 262_144,
      maxUpdateBytes: 1_048_576,
      maxUpdateEntries: 4096,
    });
    expect(replica.maxVectorBytes).toBeGreaterThan(0);
  });

  it('checkPool still accepts a valid pool and refuses a loopback prefix', () => {
    const pods = must(membership.parsePoolSpec('pods=10.9.0.0/16'));
    expect(membership.checkPool(pods)).toEqual({ ok: true, value: pods });
    expect(membership.checkPool({ ...pods, prefix: '127.0.0.0/8' }).ok).toBe(false);
  });

  it('the old functions still identify, sign and verify a register entry', () => {
    const body = { network, owner: signer.member, certificate: Uint8Array.of(1, 2) };
    const entry = ownership.signRegister(signer, body);
    expect(ownership.registerEntryId(body)).toBe(sha256Hex(ownership.canonicalRegisterBytes(body)));
    expect(entry.signature).toEqual(signer.sign(ownership.registerSigningBytes(body)));
    expect(ownership.verifyRegister(entry, fakeVerify)).toBe(true);
    const altered = { ...entry, body: { ...body, certificate: Uint8Array.of(3) } };
    expect(ownership.verifyRegister(altered, fakeVerify)).toBe(false);
  });

  it('verifyMember accepts only an announcement that its member signed', () => {
    const { cluster } = simulate({ seed: 1, nodes: 1, lastsMs: 1000, events: { faults: {} } });
    const node = cluster.nodes[0];
    const body = node?.replica?.members.get(node.member);
    if (node === undefined || body === undefined)
      throw new Error('the node has not announced itself');
    expect(ownership.verifyMember(ownership.signMember(node.signer, body), fakeVerify)).toBe(true);
    expect(ownership.verifyMember(ownership.signMember(signer, body), fakeVerify)).toBe(false);
  });
});

describe('the reducer', () => {
  const day = 86_400_000;
  const stateOf = (cluster: Cluster) => cluster.nodes[0]?.state as NodeState;

  it.each<[Partial<Tuning>, number]>([
    [{}, day],
    [{ restMs: 5000 }, 5000],
    [{ ...defaultTuning, restMs: 5000 }, 5000],
    [{ ...defaultTuning, forgetRestMs: 5000 }, 5000],
    [{ restMs: 9000, forgetRestMs: 5000 }, 9000],
    [{ restMs: 5000, forgetRestMs: 9000 }, 9000],
  ])('derives the hold-down from `restMs` and `forgetRestMs`, case %#', (tuning, forgetRestMs) => {
    const { member, genesis, register, store } = stateOf(new Cluster(1, 1, {}));
    const state = createNode({ member, genesis, register: register.value, store, tuning });
    expect(state.tuning.forgetRestMs).toBe(forgetRestMs);
    expect(defaultTuning.restMs).toBe(day);
  });

  it('waitingOf still works with the state as its only argument', () => {
    const cluster = new Cluster(1, 3, {});
    cluster.runUntil(60_000, Infinity);
    for (const node of cluster.nodes.slice(1)) bury(node, 'die');
    cluster.runUntil(600_000, Infinity);
    expect(waitingOf(stateOf(cluster)).map(({ code }) => code)).toContain('quorum');
  });

  it('a dispute alarm still has its `dispute` field', () => {
    const events = { faults: {}, actions: [{ atMs: 60_000, name: 'equivocate', args: [0, 1, 2] }] };
    const alarms: Alarm[] = [];
    const listener: Checker = {
      invariant: 'P',
      says: 'no dispute is reported',
      alarm: (_node, alarm) => (alarm.dispute && alarms.push(alarm) ? 'one was' : undefined),
    };
    simulate({ seed: 1, nodes: 3, lastsMs: 120_000, events }, { checkers: () => [listener] });
    expect(alarms[0]).toMatchObject({ code: 'dispute', dispute: { pool: 'default' } });
  });

  it("isSettled and estateOf still report a starting node's state", () => {
    const cluster = new Cluster(1, 1, { tuning: { restMs: 60_000 } });
    const settled = new Set<boolean>();
    for (let ms = 0; ms < 3000; ms += 1) {
      cluster.runUntil(ms, Infinity);
      settled.add(isSettled(stateOf(cluster)));
    }
    expect(settled).toContain(false);
    expect(isSettled(stateOf(cluster))).toBe(true);
    expect(estateOf(stateOf(cluster))).toEqual(cluster.nodes[0]?.disk.register.estate);
    expect(stateOf(cluster).tuning.forgetRestMs).toBe(60_000);
  });
});

describe('the simulator', () => {
  const played: number[] = [];
  const mine: Deed = {
    name: 'mine',
    hourly: () => 600,
    draw: (random) => [random.below(10)],
    play(cluster, [number = 0]) {
      played.push(number);
      cluster.nodes[0]?.containers.add();
      return 'played';
    },
  };
  const script = { seed: 1, nodes: 1, lastsMs: 60_000, events: { faults: {} } };

  it('accepts the deprecated option `deeds` as an alias of `faultEvents`', () => {
    expect(allDeeds).toBe(allFaultEvents);
    expect(survivableDeeds).toBe(survivableFaultEvents);
    const { hash, listed } = simulate(script, { deeds: [mine] });
    expect(listed.events.actions?.[0]?.deed).toBe('mine');
    expect(JSON.stringify(listed)).not.toContain('deed');
    expect(played.length).toBeGreaterThan(0);
    expect(simulate(script, { faultEvents: [mine] }).hash).toBe(hash);
    expect(() => simulate(script, { deeds: [], faultEvents: [] })).toThrow('pass only faultEvents');
  });

  it('runs on a replica whose ledger has only the fields of 0.1.1', () => {
    const { violation, steps } = simulate(script, {
      encoding: replica.yjsEncoding,
      replica: ({ ledger: { view, registers, admissions, pools, rulings }, ...parts }) =>
        replica.createYjsReplica({
          ...parts,
          ledger: { view, registers, admissions, pools, rulings },
        }),
    });
    expect(violation).toBeUndefined();
    expect(steps).toBeGreaterThan(0);
  });

  it('replays and shrinks a stored script whose actions have a `deed`', () => {
    const actions = [10_000, 20_000].map((atMs) => ({ atMs, deed: 'mine', args: [7] }));
    const stored = { ...script, events: { actions, net: [], writeErrors: 0 } };
    const never: Checker = {
      invariant: 'P',
      says: 'no container starts',
      claimed: () => 'one did',
    };
    const options = { deeds: [mine], checkers: () => [never] };
    expect(simulate(stored, options).violation?.invariant).toBe('P');
    expect(played.at(-1)).toBe(7);
    expect(shrink(stored, options)?.script.events.actions?.map(({ deed }) => deed)).toEqual([
      'mine',
    ]);
  });
});

describe('the agent', () => {
  let agent: Agent;
  beforeAll(async () => {
    mkdirSync(join(scratch, 'agent'));
    const [stateDir, runDir] = [join(scratch, 'agent/state'), join(scratch, 'agent/run')];
    const pools = [must(membership.parsePoolSpec('pods=10.9.0.0/16'))];
    must(initCluster({ stateDir, cluster: 'old', pools }));
    const listen = ['/ip4/127.0.0.1/tcp/0'];
    agent = must(await createAgent({ stateDir, runDir, listen, tuning: { restMs: 123_000 } }));
    must(await agent.untilReady());
  });
  afterAll(() => agent.stop());

  it('tells the plugin the hold-down of `tuning.restMs`', () => {
    expect(readAgentFile(nodeFiles, join(scratch, 'agent/run'))).toMatchObject({
      value: { forgetRestMs: 123_000 },
    });
  });

  it('takes the lifetime of a token as a number', () => {
    // The report gives whole seconds.
    const before = Date.now() - 1000;
    must(agent.createToken(600_000));
    const expiresAtMs = Date.parse(must(agent.tokens()).at(-1)?.expiresAt ?? '');
    expect(expiresAtMs).toBeGreaterThanOrEqual(before + 600_000);
    expect(expiresAtMs).toBeLessThanOrEqual(Date.now() + 600_000);
  });

  it('refuses the removed option `unsafe.others`, and names its replacement', () => {
    expect(agent.forget('birch', false, { others: [] } as unknown as Unsafe)).toMatchObject({
      error: { code: 'input', message: expect.stringContaining('signGiveUp') },
    });
  });
});

describe('the plugin', () => {
  /** A class, because its methods and private fields do not survive a copy. */
  class OldPort implements MinimalPort {
    readonly files;
    out = '';
    sleptMs = 0;
    #input = { cniVersion: '1.0.0', name: 'net', ipam: { type: 'hedgerow-ipam', waitMs: 300 } };
    #bootId;

    constructor(...blocks: string[]) {
      const node = createTestNode(...blocks);
      this.files = node.files;
      this.#bootId = 'b0071d00-0000-4000-8000-000000000001';
    }
    env = (name: string) => envOf('ADD')[name];
    readInput() {
      return JSON.stringify(this.#input);
    }
    answer(text: string) {
      this.out += text;
    }
    log() {}
    wallMs = () => 1_000_000;
    uptimeSeconds = () => 1000;
    sleepMs(ms: number) {
      this.sleptMs += ms;
    }
    randomId = () => '0'.repeat(32);
    uid = () => 0;
    bootId() {
      return this.#bootId;
    }
  }

  it('allocates through an old `Port` that lacks `nowMs`, `append` and a result of `answer`', () => {
    const port = new OldPort('10.244.0.4/30');
    expect(main(port)).toBe(0);
    expect(JSON.parse(port.out).ips[0].address).toMatch(/^10\.244\.0\.[4-7]\/16$/);
  });

  it('stops waiting for a block after `waitMs` on a `Port` without `nowMs`', () => {
    const port = new OldPort();
    expect(main(port)).toBe(1);
    expect(JSON.parse(port.out).code).toBe(errorCode.tryAgain);
    expect(port.sleptMs).toBeGreaterThanOrEqual(300);
  });

  it('has the old fields in `nodePort`, and `errorCode.newerLayout`', () => {
    expect(nodePort.files).toBe(nodeFiles);
    expect(nodePort.uid()).toBe(process.geteuid?.());
    expect(nodePort.bootId()).toMatch(/^[0-9a-f-]{36}$/);
    expect(Math.min(nodePort.wallMs(), nodePort.uptimeSeconds())).toBeGreaterThan(0);
    expect(errorCode.newerLayout).toBe(102);
  });
});
