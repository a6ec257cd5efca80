// Renders the Helm chart, which is also the source of the generated files in deploy/kubernetes.

import { join } from 'node:path';
import { mustRun } from '../support/run.ts';
import { helmBin } from './lab/tools.ts';
import { deployDir, type Manifest, parseManifests } from './manifests.ts';

const header =
  '# Generated from deploy/helm. To update: npx vitest run tests/kubernetes/chart.system.test.ts -u\n';

const removalNamespace = `apiVersion: v1
kind: Namespace
metadata:
  name: hedgerow-removal
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
`;

/** The output of `helm template` with these values. Rejects with Helm's message. */
export async function template(values: object, ...args: readonly string[]): Promise<string> {
  const chart = ['template', 'hedgerow', join(deployDir, '../helm'), '--namespace=hedgerow'];
  const words = [...chart, '--kube-version=1.34.0', '--values=-', ...args];
  const input = JSON.stringify(values);
  return (await mustRun(join(await helmBin(), 'helm'), words, { input })).stdout;
}

/** The same, parsed. */
export async function renderChart(
  values: object,
  ...args: readonly string[]
): Promise<readonly Manifest[]> {
  return parseManifests(await template(values, ...args));
}

/** The text of each generated file, by its path from deploy/kubernetes. */
export async function generatedFiles(): Promise<Readonly<Record<string, string>>> {
  const file = async (name: string, values: object = {}): Promise<string> =>
    (await template(values, `--show-only=templates/${name}.yaml`))
      .replace(/^# Source: .*\n/gm, '')
      .replace(/^---\n/, '')
      .replace(/\n+(?=---\n|$)/g, '\n')
      // Kustomize sets the tag and the namespace, and restarts pods by renaming their ConfigMaps.
      .replace(/(?<=image: localhost\/hedgerow):.*/g, '')
      .replace(/^ {2}namespace: hedgerow\n/gm, '')
      .replace(/^.*(checksum\/config|HELM_RELEASE).*\n/gm, '');
  const dataOf = async (...args: readonly string[]): Promise<Record<string, string>> =>
    Object.assign({}, ...(await renderChart({}, ...args)).map(({ data }) => data));
  const secondary = await dataOf(`--values=${deployDir}-secondary/examples/values.yaml`);
  return {
    ...(await dataOf()),
    'agent.yaml': header + (await file('agent')),
    'bootstrap.yaml': header + (await file('bootstrap')),
    'controller-access.yaml': header + (await file('controller-access')),
    'removal/removal.yaml':
      header + removalNamespace + (await file('removal', { mode: 'removal' })),
    '../kubernetes-secondary/config.yaml': secondary['config.yaml'] ?? '',
  };
}
