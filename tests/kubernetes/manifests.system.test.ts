// What deploy/kubernetes renders: valid in other versions of Kubernetes than the lab's, with few rights, and usable in overlays.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { requires } from '../support/requires.ts';
import {
  containersOf,
  deployDir,
  findManifest,
  type Manifest,
  podOf,
  render,
} from './manifests.ts';
import { clientVersions, loadSchemaCheck } from './schemas.ts';

const root = join(deployDir, '../..');
const { version } = JSON.parse(
  readFileSync(join(root, 'packages/node-agent/package.json'), 'utf8'),
);

describe.skipIf(requires({ binaries: ['micromamba'] }))('deploy/kubernetes', () => {
  let manifests: readonly Manifest[];
  /** The manifests that users apply separately. */
  let removal: readonly Manifest[];
  beforeAll(async () => {
    const [all, ...besides] = await Promise.all(
      ['.', 'removal', 'controller'].map((folder) => render(join(deployDir, folder))),
    );
    manifests = all ?? [];
    removal = besides.flat();
  });

  it.each(Object.keys(clientVersions) as (keyof typeof clientVersions)[])(
    'is valid against the schema of Kubernetes %s',
    async (kubernetes) => {
      const check = await loadSchemaCheck(kubernetes);
      const all = [...manifests, ...removal];
      expect(all.length).toBeGreaterThan(14);
      expect(all.flatMap((each) => check(each.kind, each))).toEqual([]);
      const agent = findManifest(manifests, 'DaemonSet', 'hedgerow');
      const wrong = { ...agent, spec: { ...agent.spec, hostPID: true, selector: 3 } };
      expect(check('DaemonSet', wrong)).toEqual([
        'DaemonSet.spec.selector is no object',
        'DaemonSet.spec.hostPID is not known',
      ]);
    },
  );

  it("uses this version's image, and restricts the privileges of every container", () => {
    const pods = [...manifests, ...removal].flatMap((each) => podOf(each) ?? []);
    const containers = pods.flatMap(containersOf);
    expect(new Set(containers.map(({ image }) => image))).toEqual(
      new Set([`localhost/hedgerow:${version}`]),
    );
    for (const { securityContext } of containers) {
      expect(securityContext).toMatchObject({
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      });
    }
    const [agent] = podOf(findManifest(manifests, 'DaemonSet', 'hedgerow'))?.containers ?? [];
    expect(agent?.securityContext.capabilities.add).toEqual(['NET_ADMIN', 'NET_RAW', 'SYS_PTRACE']);
  });

  it('keeps the manager and the controller off dead nodes, and has no Job, which could not be updated', () => {
    const all = [...manifests, ...removal];
    expect(all.map(({ kind }) => kind).filter((kind) => kind.endsWith('Job'))).toEqual([]);
    const pods = all
      .filter(({ kind }) => kind === 'Deployment')
      .flatMap((each) => podOf(each) ?? []);
    expect(pods).toHaveLength(2);
    for (const toleration of pods.flatMap(({ tolerations = [] }) => tolerations)) {
      const isBrief = 'tolerationSeconds' in toleration;
      expect(toleration).toHaveProperty(
        'key',
        expect.stringMatching(isBrief ? /./ : /^(?!.*unreachable)/),
      );
    }
  });

  it("puts everything into its namespace, except the controller's right to write Events", () => {
    const elsewhere = manifests
      .filter(
        ({ kind, metadata }) =>
          !/^(Cluster|Namespace)/.test(kind) && metadata.namespace !== 'hedgerow',
      )
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    expect(elsewhere).toEqual(Array(2).fill('default/hedgerow-controller-events'));
    expect(findManifest(manifests, 'ClusterRole', 'hedgerow-controller').rules).toMatchObject([
      { resources: ['nodes'], verbs: ['list', 'watch'] },
    ]);
  });

  it('has no command with `$(` or `$$`, which Kubernetes would expand', () => {
    const containers = [...manifests, ...removal]
      .flatMap((each) => podOf(each) ?? [])
      .flatMap(containersOf);
    const commands = containers.map(({ command, args, readinessProbe }) => [
      command,
      args,
      readinessProbe,
    ]);
    expect(JSON.stringify(commands)).not.toMatch(/\$[$(]/);
  });

  it('builds a kustomize overlay that was written for 0.1.1', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'hedgerow-overlay-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const patch = (apiVersion: string, kind: string, name: string, spec: object) => ({
      patch: JSON.stringify({ apiVersion, kind, metadata: { name }, spec }),
    });
    const volumes = [{ name: 'cni-bin', hostPath: { path: '/x' } }];
    const overlay = {
      resources: [relative(folder, deployDir), relative(folder, join(deployDir, 'controller'))],
      images: [{ name: 'localhost/hedgerow', newName: 'images.example/hedgerow' }],
      configMapGenerator: [
        { name: 'hedgerow-config', behavior: 'merge', literals: ['config.yaml=zone: a'] },
      ],
      patches: [
        patch('apps/v1', 'DaemonSet', 'hedgerow', { template: { spec: { volumes } } }),
        patch('batch/v1', 'Job', 'hedgerow-bootstrap', { backoffLimit: 3 }),
        patch('batch/v1', 'CronJob', 'hedgerow-renewal', { schedule: '@daily' }),
      ],
    };
    writeFileSync(join(folder, 'kustomization.yaml'), JSON.stringify(overlay));
    const built = await render(folder);
    expect(podOf(findManifest(built, 'DaemonSet', 'hedgerow'))?.volumes).toContainEqual(
      expect.objectContaining({ hostPath: { path: '/x', type: 'DirectoryOrCreate' } }),
    );
    expect(built.map(({ data }) => data?.['config.yaml'])).toContain('zone: a');
    expect(JSON.stringify(built)).not.toMatch(/localhost\/hedgerow|Job"/);
  });
});
