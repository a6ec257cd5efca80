// The Helm chart: its values take effect, bad ones are refused, and the folders for `kubectl apply -k` have the same objects.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { requires } from '../support/requires.ts';
import { generatedFiles, renderChart, template } from './chart.ts';
import {
  containersOf,
  deployDir,
  findManifest,
  type Manifest,
  podOf,
  render,
} from './manifests.ts';

const fileOf = (all: readonly Manifest[], map: string, name: string) =>
  parse(findManifest(all, 'ConfigMap', map).data?.[name] ?? '');

describe.skipIf(requires({ binaries: ['micromamba'] }))('deploy/helm', () => {
  it('is the source of the generated files in deploy/kubernetes', async () => {
    for (const [path, text] of Object.entries(await generatedFiles()))
      await expect(text).toMatchFileSnapshot(join(deployDir, path));
  });

  it('has the same objects in secondary mode as deploy/kubernetes-secondary', async () => {
    const comparable = (all: readonly Manifest[]) =>
      all
        .filter(({ kind }) => kind !== 'Namespace')
        .map((each) => {
          const facts = [each.kind, each.metadata.name, podOf(each) ?? each.data ?? each.rules];
          return JSON.parse(
            JSON.stringify(facts).replace(
              /(?<=hedgerow-config)-\w+|,\{"name":"HELM_RELEASE".*?\}/g,
              '',
            ),
          );
        })
        .sort((one, other) => `${one}`.localeCompare(`${other}`));
    const chart = await renderChart({}, `--values=${deployDir}-secondary/examples/values.yaml`);
    expect(comparable(await render(`${deployDir}-secondary`))).toEqual(comparable(chart));
  });

  it('gives every pod the image, the paths and the resources of its values', async () => {
    const resources = { limits: { memory: '1Gi' } };
    const values = {
      image: {
        repository: 'images.example/hedgerow',
        tag: 'next',
        pullSecrets: [{ name: 'login' }],
      },
      paths: {
        cniBin: '/x/bin',
        cniConf: '/x/conf',
        state: '/x/state',
        netns: '/x/netns',
        machineId: '/x/id',
      },
      agent: { resources },
      manager: { resources, tolerations: [{ key: 'gpu' }] },
      controller: { resources, tolerations: [{ key: 'gpu' }], enabled: true },
    };
    const running = (await renderChart(values)).flatMap((each) => podOf(each) ?? []);
    expect(running).toMatchObject(Array(2).fill({ containers: [{ resources }] }));
    expect(JSON.stringify(running).match(/"gpu"/g)).toHaveLength(2);
    const removal = await renderChart({ ...values, mode: 'removal' });
    expect(removal.filter(podOf).map(({ metadata }) => metadata.name)).toEqual([
      'hedgerow-removal',
    ]);
    for (const pod of [...running, ...removal.flatMap((each) => podOf(each) ?? [])]) {
      expect(pod).toMatchObject({ imagePullSecrets: [{ name: 'login' }] });
      for (const { image } of containersOf(pod)) expect(image).toBe('images.example/hedgerow:next');
      for (const path of pod.volumes.flatMap(({ hostPath }) => hostPath?.path ?? []))
        expect(path).toMatch(/^\/x\/|^\/run\/(hedgerow|xtables\.lock)$/);
    }
    const mounts = running.flatMap(containersOf).flatMap(({ volumeMounts = [] }) => volumeMounts);
    const netns = mounts.filter(({ name }) => name === 'netns').map(({ mountPath }) => mountPath);
    expect(netns).toEqual(Array(3).fill('/x/netns'));
  });

  it.each(['primary', 'removal'])('sets the namespace of every object in mode %s', async (mode) => {
    const on = { enabled: true };
    const all = await renderChart(
      { mode, controller: on, podMonitor: on, prometheusRule: on },
      '--namespace=other',
    );
    for (const { kind, metadata } of all.filter((each) => !each.kind.startsWith('Cluster')))
      expect(metadata.namespace, kind).toBe(metadata.name.endsWith('events') ? 'default' : 'other');
  });

  const nodes = { deletedMeansDestroyed: true };
  it.each([
    [{}, [], undefined],
    [{ nodes: null }, [], undefined],
    [{ nodes }, ['--deleted-means-destroyed'], 'on'],
    [{ nodes, config: { 'pin-blocks': 'off' } }, ['--deleted-means-destroyed'], 'off'],
    [
      { controller: { enabled: true, replicas: 3, after: '2h' } },
      ['--forget-deleted-after=2h'],
      undefined,
    ],
  ])(
    "turns the values %j into the manager's flags %j, and pin-blocks: %s",
    async (values, flags, pins) => {
      const all = await renderChart(values);
      const [manager] =
        podOf(findManifest(all, 'Deployment', 'hedgerow-manager'))?.containers ?? [];
      expect(manager?.args?.slice(3)).toEqual(flags);
      expect(fileOf(all, 'hedgerow-config', 'config.yaml')['pin-blocks']).toBe(pins);
    },
  );

  it('leaves the default route mode to the cluster, and passes on nodes.areContainers', async () => {
    const configOf = async (values: object) =>
      fileOf(await renderChart(values), 'hedgerow-config', 'config.yaml');
    expect(await configOf({})).toMatchObject({ routes: 'installed' });
    const values = { nodes: { areContainers: true }, config: { routes: 'host-gw' } };
    expect(await configOf(values)).toMatchObject({ routes: 'host-gw', 'container-node': 'on' });
  });

  it('omits the machine-id mount and the ResourceQuota if the values turn them off', async () => {
    expect(await template({})).toMatch(
      /machine-id.*kind: ResourceQuota|ResourceQuota.*machine-id/s,
    );
    const without = await template({ paths: { machineId: '' }, resourceQuota: false });
    expect(without).not.toMatch(/machine-id|ResourceQuota/);
  });

  it('writes the network and the configuration, with specific namespaces before patterns', async () => {
    const pools = ['a=10.1.0.0/16,exclude=10.1.0.0/24', 'b=fd00::/64'];
    const poolsByNamespace = { '*': ['a'], 'lab-*': ['b'], 'lab-1': ['a'], 'l*': ['a'] };
    const ipam = { pools: ['a', 'b'], allowedPools: ['b'], waitMs: 120_000, poolsByNamespace };
    const config = { routes: 'none', 'hold-down': '12h' };
    const chainedPlugins = [
      { type: 'bandwidth', capabilities: { bandwidth: true } },
      { type: 'sbr' },
    ];
    const all = await renderChart({
      pools,
      config,
      network: { ipam, mtu: 1400, masquerade: false, chainedPlugins },
    });
    expect(fileOf(all, 'hedgerow-config', 'config.yaml')).toMatchObject({ pool: pools, ...config });
    const text = findManifest(all, 'ConfigMap', 'hedgerow-network').data?.['05-hedgerow.conflist'];
    const [main, ...chained] = JSON.parse(text ?? '').plugins;
    expect(chained).toMatchObject([{ type: 'portmap' }, ...chainedPlugins]);
    const capabilities = { 'io.kubernetes.cri.pod-annotations': true };
    expect(main).toMatchObject({ ipam, mtu: 1400, ipMasq: false, capabilities });
    expect(Object.keys(main.ipam.poolsByNamespace)).toEqual(['lab-1', 'lab-*', 'l*', '*']);
  });

  it('exposes the metrics to its PodMonitor, and has the documented alert rules', async () => {
    const all = await renderChart({
      podMonitor: { enabled: true, labels: { release: 'metrics' } },
      prometheusRule: { enabled: true, labels: { release: 'alerts' } },
    });
    expect(findManifest(all, 'PodMonitor', 'hedgerow').metadata).toHaveProperty('labels', {
      release: 'metrics',
    });
    expect(findManifest(all, 'PrometheusRule', 'hedgerow').metadata).toHaveProperty('labels', {
      release: 'alerts',
    });
    expect(fileOf(all, 'hedgerow-config', 'config.yaml').http).toBe('0.0.0.0:9470');
    const [agent] = podOf(findManifest(all, 'DaemonSet', 'hedgerow'))?.containers ?? [];
    expect(agent).toMatchObject({ ports: [{ name: 'metrics', containerPort: 9470 }] });
    const podMetricsEndpoints = [{ port: 'metrics', honorLabels: true }];
    expect(findManifest(all, 'PodMonitor', 'hedgerow').spec).toMatchObject({ podMetricsEndpoints });
    const rules = readFileSync(join(deployDir, '../../docs/monitoring/alerts.yaml'), 'utf8');
    expect(findManifest(all, 'PrometheusRule', 'hedgerow').spec).toEqual(parse(rules));
  });

  it('gives each null or blank value its default, or refuses it by name', async () => {
    const pathsIn = (values: object): readonly string[] =>
      Object.entries(values).flatMap(([key, value]) => [
        key,
        ...(value?.constructor === Object ? pathsIn(value).map((path) => `${key}.${path}`) : []),
      ]);
    const options = ['routes', 'forwarding', 'preserve-source', 'pin-blocks', 'container-node'];
    const paths = [
      ...pathsIn(parse(readFileSync(join(deployDir, '../helm/values.yaml'), 'utf8'))),
      ...options.map((key) => `config.${key}`),
    ];
    // Removing these is a choice, and the plugin has the same default for its pools.
    const removable = /^nodeSelector|\.resources|^paths.machineId=$|^network.ipam.pools=null/;
    const settings = paths.flatMap((path) => [`${path}=null`, `${path}=`]);
    const on = { enabled: true };
    const nodes = { deletedMeansDestroyed: true, areContainers: true };
    for (const setting of settings.filter((each) => !removable.test(each))) {
      // Turn on the features in which the other values take effect.
      const features = Object.entries({
        nodes,
        controller: on,
        podMonitor: on,
        prometheusRule: on,
      });
      const isSwitch = /^(nodes.*|\w+(\.enabled)?)=/.test(setting);
      const values = isSwitch ? {} : Object.fromEntries(features);
      const outcome = await renderChart(values, `--set=${setting}`).catch(String);
      const [, key = ''] = /([\w-]+)=/.exec(setting) ?? [];
      if (typeof outcome === 'string')
        expect.soft(outcome.slice(outcome.indexOf('Error: ', 1)), setting).toContain(key);
      else expect.soft(outcome, setting).toEqual(await renderChart(values));
    }
  });

  it.each([
    [{ mode: 'multus' }, /mode.*primary/s],
    [{ pool: ['a=10.0.0.0/16'] }, /'pool' not allowed/],
    [{ pools: ['lan=192.0.2.0/24', 'block=28'] }, /pools\/1/],
    [{ pools: ['lan=192.0.2.0/24'] }, /names the pool "default", but pools has only: lan/],
    [{ config: { pool: ['a=10.0.0.0/16'] } }, /use the value pools/],
    [{ nodes: { deletedMeansDestroyed: 'false' } }, /deletedMeansDestroyed.*boolean/],
    [{ network: { chainedPlugins: ['bandwidth'] } }, /chainedPlugins.*object/],
    [{ config: { run: '/x' } }, /config.run cannot change/],
  ])('refuses the values %j', async (values, message) => {
    await expect(template(values)).rejects.toThrow(message);
  });
});
