// What deploy/kubernetes has is what Kubernetes takes, and what docs/how-to/kubernetes.md says of it is there.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { containersOf, deploy, find, type Manifest, podOf, render } from './manifests.ts';
import { clients, schemaOf } from './schemas.ts';

const root = join(deploy, '../..');
const { version } = JSON.parse(
  readFileSync(join(root, 'packages/node-agent/package.json'), 'utf8'),
);
const page = readFileSync(join(root, 'docs/how-to/kubernetes.md'), 'utf8');

describe.skipIf(requires({ binaries: ['kubectl'] }))('deploy/kubernetes', () => {
  let manifests: readonly Manifest[];
  /** What people apply besides. */
  let removal: readonly Manifest[];
  beforeAll(async () => {
    const [all, ...besides] = await Promise.all(
      ['.', 'removal', 'controller'].map((folder) => render(join(deploy, folder))),
    );
    manifests = all ?? [];
    removal = besides.flat();
  });

  it.each(Object.keys(clients) as (keyof typeof clients)[])(
    'has nothing that Kubernetes %s does not know',
    async (kubernetes) => {
      const check = await schemaOf(kubernetes);
      const all = [...manifests, ...removal];
      expect(all.length).toBeGreaterThan(14);
      expect(all.flatMap((each) => check(each.kind, each))).toEqual([]);
      const agent = find(manifests, 'DaemonSet', 'hedgerow');
      const wrong = { ...agent, spec: { ...agent.spec, hostPID: true, selector: 3 } };
      expect(check('DaemonSet', wrong)).toEqual([
        'DaemonSet.spec.selector is no object',
        'DaemonSet.spec.hostPID is not known',
      ]);
    },
  );

  it('runs the image of this version, of which every container has no more rights than it says', () => {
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
    const [agent] = podOf(find(manifests, 'DaemonSet', 'hedgerow'))?.containers ?? [];
    expect(agent?.securityContext.capabilities.add).toEqual(['NET_ADMIN', 'SYS_PTRACE']);
  });

  it('has all that the page names', () => {
    const names = new Set(
      [...manifests, ...removal].map(
        ({ kind, metadata }) => `${kind.toLowerCase()}/${metadata.name}`,
      ),
    );
    const lines = [...page.matchAll(/^kubectl .*$/gm)].map(([line]) => line);
    expect(lines.length).toBeGreaterThan(12);
    const named = lines.flatMap((line) =>
      [...line.matchAll(/\b(?:daemonset|job)\/[\w-]+/g)].flat(),
    );
    expect(named.filter((name) => !names.has(name))).toEqual([]);
    const folders = lines.flatMap((line) => / -k (\S+)/.exec(line)?.[1] ?? []);
    for (const folder of folders) readFileSync(join(root, folder, 'kustomization.yaml'));
    for (const [, kind, name] of page.matchAll(/^\| (\w+) `(hedgerow-?\w*)` \|/gm))
      expect(names).toContain(`${kind?.toLowerCase()}/${name}`);
  });
});
