// What `kubectl apply -k` would send, as the API of Kubernetes reads it.

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import { mustRun } from '../support/run.ts';
import { kubernetesBin } from './lab/tools.ts';

/** What people apply. */
export const deployDir: string = fileURLToPath(new URL('../../deploy/kubernetes', import.meta.url));

/** An object of Kubernetes, as far as tests look into it. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: {
    readonly template?: { readonly spec: PodSpec };
  };
  /** Of a Role. */
  readonly rules?: readonly Rule[];
  /** Of a RoleBinding. */
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly { readonly name: string }[];
}

/** What a Role allows. */
export interface Rule {
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

/** A pod. */
export interface PodSpec {
  readonly serviceAccountName?: string;
  readonly automountServiceAccountToken?: boolean;
  readonly tolerations?: readonly object[];
  readonly initContainers?: readonly Container[];
  readonly containers: readonly Container[];
  readonly volumes: readonly Volume[];
}

/** One of its containers. */
export interface Container {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: {
      readonly fieldRef?: { readonly fieldPath: string };
      readonly secretKeyRef?: { readonly name: string; readonly key: string };
    };
  }[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly readOnly?: boolean;
  }[];
  readonly readinessProbe?: {
    readonly httpGet: { readonly port: number; readonly path: string };
  };
  readonly securityContext: {
    readonly capabilities: { readonly add?: readonly string[] };
  };
}

/** Where files of a container come from. */
export interface Volume {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string; readonly defaultMode: number };
  readonly hostPath?: {
    readonly path: string;
    readonly type: 'DirectoryOrCreate' | 'FileOrCreate';
  };
  readonly emptyDir?: object;
}

/** Renders a folder by kustomize, as kubectl has it. */
export async function render(folder: string = deployDir): Promise<readonly Manifest[]> {
  const { stdout } = await mustRun(join(await kubernetesBin(), 'kubectl'), ['kustomize', folder]);
  return parseManifests(stdout);
}

/** The objects in a YAML stream. */
export function parseManifests(text: string): readonly Manifest[] {
  return parseAllDocuments(text, { version: '1.1' }).flatMap((document) => document.toJS() ?? []);
}

/** The one of this kind and name. */
export function findManifest(manifests: readonly Manifest[], kind: string, name: string): Manifest {
  const found = manifests.find((each) => each.kind === kind && each.metadata.name === name);
  if (found === undefined) throw new Error(`there is no ${kind} ${name}`);
  return found;
}

/** The pod that an object makes; undefined for one that makes none. */
export function podOf({ spec }: Manifest): PodSpec | undefined {
  return spec?.template?.spec;
}

/** All containers of a pod, in the order in which they start. */
export function containersOf({ initContainers = [], containers }: PodSpec): readonly Container[] {
  return [...initContainers, ...containers];
}
