// Sends each harmful change of a pool through every entry point that can express it. None may change a pool.
import { join } from 'node:path';
import { ok } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import {
  type Agent,
  loadAuthority,
  must,
  openIpam,
  openRanges,
  type Result,
} from '@hedgerow/node-agent';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/index.ts';
import { planPools } from '../../packages/node-agent/src/kubernetes/client/index.ts';
import { applyPoolStep } from '../../packages/node-agent/src/kubernetes/manager/manager.ts';
import type { Manager } from '../../packages/node-agent/src/kubernetes/manager/settings.ts';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning, foundAndStart, joinAndStart, quickOptions } from '../support/embedded.ts';
import { addNamespace, ip } from '../support/namespaces.ts';
import { listen } from '../support/rangePeers.ts';
import { requires } from '../support/requires.ts';
import { run } from '../support/run.ts';
import { createHome, hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';

type Kind = 'host' | 'peer' | 'replica';

interface Harm {
  readonly title: string;
  readonly kinds: readonly Kind[];
  /** The pool that the cluster has, unless the change adds one. */
  readonly before?: string;
  /** The pool as a declaration would list it. Absent if an edited declaration means something else. */
  readonly declared?: string;
  /** The settings of a change. Absent for an addition or a growth. */
  readonly settings?: readonly string[];
  readonly refusal: string;
}

/** Another member announces these, and a container of another allocator has those. */
const memberAddresses = ['10.133.10.9', '10.133.13.9', '10.133.14.9', '10.133.15.9', '10.133.16.9'];
const liveAddresses = ['10.133.20.9', '10.133.23.9', '10.133.24.9', '10.133.25.9'];
const allocatedAddress = '10.133.2.9';

const harms: readonly Harm[] = [
  {
    title: 'frees the former gateway',
    kinds: ['host', 'replica'],
    before: 'moved=10.133.1.0/24',
    declared: 'moved=10.133.1.0/24,gateway=10.133.1.254',
    settings: ['gateway=10.133.1.254'],
    refusal: 'former gateway 10.133.1.1',
  },
  {
    title: 'makes an allocated address the gateway',
    kinds: ['host', 'replica'],
    before: 'taken=10.133.2.0/24',
    declared: `taken=10.133.2.0/24,gateway=${allocatedAddress},exclude=10.133.2.1`,
    settings: [`gateway=${allocatedAddress}`, 'exclude+=10.133.2.1'],
    refusal: `${allocatedAddress} cannot become the gateway`,
  },
  {
    title: 'replaces an exclusion',
    kinds: ['host', 'peer', 'replica'],
    before: 'listed=10.133.3.0/24,exclude=10.133.3.9',
    settings: ['exclude=10.133.3.200'],
    refusal: 'would end the exclusion of 10.133.3.9',
  },
  {
    title: 'adds a pool over a member',
    kinds: ['host', 'peer'],
    declared: 'added=10.133.10.0/24',
    refusal: '10.133.10.9, the address of birch',
  },
  {
    title: 'grows a pool over a member',
    kinds: ['host', 'peer'],
    before: 'grown=10.133.12.0/24',
    declared: 'grown=10.133.12.0/23',
    refusal: '10.133.13.9, the address of birch',
  },
  {
    title: "ends the exclusion of a member's address",
    kinds: ['host', 'peer'],
    before: 'lifted=10.133.14.0/24,exclude=10.133.14.9,exclude=10.133.14.200',
    declared: 'lifted=10.133.14.0/24,exclude=10.133.14.200',
    settings: ['exclude-=10.133.14.9'],
    refusal: '10.133.14.9, the address of birch',
  },
  {
    title: "routes a member's LAN",
    kinds: ['host'],
    before: 'lan=10.133.15.0/24,routes=none,range=10.133.15.200-250',
    declared: 'lan=10.133.15.0/24,range=10.133.15.200-250',
    settings: ['routes=default'],
    refusal: '10.133.15.9, the address of birch',
  },
  {
    title: 'adds a pool over a container',
    kinds: ['host', 'peer'],
    declared: 'over=10.133.20.0/24',
    refusal: 'would allocate again: 10.133.20.9',
  },
  {
    title: 'grows a pool over a container',
    kinds: ['host', 'peer'],
    before: 'wider=10.133.22.0/24',
    declared: 'wider=10.133.22.0/23',
    refusal: 'would allocate again: 10.133.23.9',
  },
  {
    title: "ends the exclusion of a container's address",
    kinds: ['host', 'peer'],
    before: 'opened=10.133.24.0/24,exclude=10.133.24.9,exclude=10.133.24.200',
    declared: 'opened=10.133.24.0/24,exclude=10.133.24.200',
    settings: ['exclude-=10.133.24.9'],
    refusal: 'would allocate again: 10.133.24.9',
  },
  {
    title: "makes another allocator's address the gateway",
    kinds: ['host'],
    before: 'bridged=10.133.25.0/24',
    declared: 'bridged=10.133.25.0/24,gateway=10.133.25.9,exclude=10.133.25.1',
    settings: ['gateway=10.133.25.9', 'exclude+=10.133.25.1'],
    refusal: '10.133.25.9 cannot become the gateway',
  },
];

const layouts: Readonly<Record<Kind, string>> = {
  host: ',block=28',
  peer: ',block=28',
  replica: '',
};

const poolsOf = (kind: Kind): string[] =>
  harms.flatMap(({ kinds, before }) =>
    before && kinds.includes(kind) ? before + layouts[kind] : [],
  );

/** The name and prefix of the pool that the change asks for. */
function targetOf({ before, declared = before ?? '' }: Harm): { name: string; prefix: string } {
  const [name = '', prefix = ''] = declared.split(/[=,]/);
  return { name, prefix };
}

const textOf = (result: Result<unknown>): string => (result.ok ? 'accepted' : result.error.message);

describe.skipIf(requires({ root: true, netns: true, binaries: ['ip', hedgerow] }))(
  'a change that',
  () => {
    const cleanup = createCleanup();
    let [home, stateDir, runDir] = ['', '', ''];
    const openers = {
      peer: (pools: string[], create = false) =>
        openRanges({
          stateDir: join(home, 'peer'),
          listen,
          tuning: fastTuning,
          pools,
          create,
          ranges: [],
        }),
      replica: (pools: string[], create = false) =>
        openIpam({ stateDir: join(home, 'replica'), listen: [], pools, create }),
    };
    interface Handle {
      readonly agent: Agent;
      setPool(spec: string): Promise<Result<unknown>>;
      close(): Promise<unknown>;
    }
    let host: Agent;
    let authority: Signer;
    let handles: Record<'peer' | 'replica', Handle>;
    let hostOfPeers: Agent;

    /** Joins a host that announces `memberAddresses`. */
    async function addBirch(sponsor: Agent, folder: string): Promise<Agent> {
      const options = {
        ...quickOptions(join(home, folder), 'birch'),
        nodeAddresses: memberAddresses,
      };
      const birch = await joinAndStart(cleanup, options, must(sponsor.createToken()));
      must(await birch.untilReady());
      await until('its addresses are known', async () =>
        JSON.stringify(await sponsor.nodes()).includes(memberAddresses[0] ?? ''),
      );
      return birch;
    }

    beforeAll(async () => {
      home = createHome(cleanup);
      ({ stateDir, runDir = '' } = quickOptions(home, 'alder'));
      host = await foundAndStart(
        cleanup,
        { ...quickOptions(home, 'alder'), api: true },
        ...poolsOf('host'),
      );
      authority = must(loadAuthority(join(stateDir, 'authority.key')));
      const birch = await addBirch(host, 'hosts');
      const requested = [allocatedAddress];
      await until('birch has the address', async () =>
        must(await birch.allocate({ pool: 'taken', attachment: 'web', requested })),
      );
      const replica = must(await openers.replica(poolsOf('replica'), true));
      must(await replica.allocate('laptop', { requested }));
      handles = { replica, peer: must(await openers.peer(poolsOf('peer'), true)) };
      cleanup.add('the handles', () =>
        Promise.all([handles.peer.close(), handles.replica.close()]),
      );
      hostOfPeers = await addBirch(handles.peer.agent, 'peers');
      const container = await addNamespace('foreign', cleanup);
      for (const address of liveAddresses)
        await ip(container, ['address', 'add', address, 'dev', 'lo']);
    });
    afterAll(() => cleanup.run());

    async function byCommand(harm: Harm): Promise<string> {
      const { before, declared = '', settings } = harm;
      const { name, prefix } = targetOf(harm);
      const space = before ? ['grow', name, prefix, '--yes'] : ['add', declared, '--yes'];
      const words = settings ? ['set', name, ...settings] : space;
      const { code, stderr } = await run(hedgerow, [
        'pool',
        ...words,
        '--state',
        stateDir,
        '--run',
        runDir,
      ]);
      return code === 0 ? 'accepted' : stderr;
    }

    async function byLocalApi(harm: Harm): Promise<string> {
      const { before, declared = '', settings } = harm;
      const { name: pool, prefix } = targetOf(harm);
      const writer = authority.member;
      if (settings)
        return textOf(
          await callAgent(runDir, 'GET /v1/pools/change', {
            pool,
            set: settings.join('\n'),
            writer,
          }),
        );
      if (before)
        return textOf(await callAgent(runDir, 'GET /v1/pools/growth', { pool, prefix, writer }));
      return textOf(await callAgent(runDir, 'GET /v1/pools/addition', { pool: declared, writer }));
    }

    async function byEmbeddedAgent(harm: Harm): Promise<string> {
      const { before, declared = '', settings } = harm;
      const { name, prefix } = targetOf(harm);
      const writer = authority.member;
      if (settings) return textOf(await host.preparePool(name, settings, writer));
      const plan = before
        ? host.planGrowth(name, prefix, writer)
        : host.planAddition(declared, writer);
      return textOf(plan.ok ? await host.checkPlan(plan.value) : plan);
    }

    /** Kubernetes has no Nodes and no pods here, so only the agent can refuse. */
    async function byManager(harm: Harm): Promise<string> {
      const { before, declared = '' } = harm;
      const manager = {
        context: { config: { run: runDir, newCluster: { pools: [declared] } }, io: { env: {} } },
        client: { request: async () => ok({ items: [], metadata: {} }) },
        log: { info() {}, warn() {} },
      } as unknown as Manager;
      const applied = new Map(before ? [[targetOf(harm).name, before]] : []);
      const [step] = must(planPools([declared], applied, host.pools()));
      return step ? textOf(await applyPoolStep(manager, step, authority)) : 'ignored';
    }

    async function bySetPool(harm: Harm, kind: 'peer' | 'replica'): Promise<string> {
      const { name, prefix } = targetOf(harm);
      const spec = [`${name}=${prefix}${layouts[kind]}`, ...(harm.settings ?? [])].join(',');
      return textOf(await handles[kind].setPool(spec));
    }

    async function byEditedOption(
      { before, declared }: Harm,
      kind: 'peer' | 'replica',
    ): Promise<string> {
      const others = poolsOf(kind).filter((each) => each !== before + layouts[kind]);
      await handles[kind].close();
      const edited = await openers[kind]([...others, declared + layouts[kind]]);
      handles[kind] = edited.ok ? edited.value : must<Handle>(await openers[kind](poolsOf(kind)));
      await until('the host answers', () => handles.peer.agent.askNode(hostOfPeers.member));
      return textOf(edited);
    }

    const entryPoints = [
      { name: 'hedgerow pool', kind: 'host', send: byCommand },
      { name: 'the local API', kind: 'host', send: byLocalApi },
      { name: 'an embedded agent', kind: 'host', send: byEmbeddedAgent },
      { name: 'the manager', kind: 'host', send: byManager, isDeclarative: true },
      ...(['peer', 'replica'] as const).flatMap((kind) => [
        { name: `setPool of a ${kind}`, kind, send: (harm: Harm) => bySetPool(harm, kind) },
        {
          name: `the pools of a ${kind}`,
          kind,
          send: (harm: Harm) => byEditedOption(harm, kind),
          isDeclarative: true,
        },
      ]),
    ] as { name: string; kind: Kind; send(harm: Harm): Promise<string>; isDeclarative?: true }[];

    for (const { name, kind, send, isDeclarative } of entryPoints) {
      const fitting = harms.filter(
        ({ kinds, declared }) => kinds.includes(kind) && (declared || !isDeclarative),
      );
      it.each(fitting)(`$title is refused by ${name}`, async (harm) => {
        const pools = () => (kind === 'host' ? host : handles[kind].agent).pools();
        const before = pools();
        expect(await send(harm)).toContain(harm.refusal);
        expect(pools()).toEqual(before);
      });
    }

    it.each<Omit<Harm, 'kinds' | 'refusal'>>([
      {
        title: 'covers the old exclusions',
        before: 'listed=',
        settings: ['exclude=10.133.3.8/30'],
      },
      { title: 'ends an exclusion by name', before: 'listed=', settings: ['exclude-=10.133.3.9'] },
      {
        title: 'frees the gateway by name',
        before: 'moved=',
        settings: ['gateway=10.133.1.254', 'exclude-=10.133.1.1'],
      },
      {
        title: "excludes a member's LAN",
        declared: 'around=10.133.10.0/23,exclude=10.133.10.0/24',
      },
      {
        title: "takes a slice of a member's LAN",
        declared: 'slice=10.133.16.0/24,routes=none,range=10.133.16.200-250',
      },
    ])('$title passes', async (change) => {
      expect(await byCommand({ ...change, kinds: [], refusal: '' })).toBe('accepted');
    });

    it('drops an unused exclusion from the declaration passes the manager', async () => {
      const before = 'opened=10.133.24.0/24,exclude=10.133.24.9,exclude=10.133.24.200';
      const declared = 'opened=10.133.24.0/24,exclude=10.133.24.9';
      expect(await byManager({ title: '', kinds: [], refusal: '', before, declared })).toBe(
        'accepted',
      );
      expect(host.pools().find(({ name }) => name === 'opened')?.exclude).toEqual([
        '10.133.24.9/32',
      ]);
    });
  },
);
