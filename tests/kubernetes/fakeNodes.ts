// Nodes and a Lease as the stand-in for the API of Kubernetes has them: lists, watches, and writes that count only once.

import { existsSync, readFileSync, watchFile, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import type { Manifest } from './manifests.ts';

/** What a test says of a Node. */
export interface FakeNode {
  readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  readonly addresses?: readonly { readonly type: string; readonly address: string }[];
  readonly taints?: readonly string[];
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Nodes by name, as they stand in a file that the test writes. */
export type FakeNodes = Readonly<Record<string, FakeNode>>;

const pollIntervalMs = 50;

/** Answers for one file of Nodes. */
export function createNodes(path: string) {
  const read = (): FakeNodes => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {});
  let [current, version] = [read(), 1];
  const watchers = new Set<ServerResponse>();
  watchFile(path, { interval: pollIntervalMs }, () => {
    const before = current;
    current = read();
    for (const name of new Set([...Object.keys(before), ...Object.keys(current)])) {
      const [oldNode, newNode] = [before[name], current[name]];
      if (JSON.stringify(oldNode) === JSON.stringify(newNode)) continue;
      version += 1;
      const type = newNode === undefined ? 'DELETED' : oldNode === undefined ? 'ADDED' : 'MODIFIED';
      const object = objectOf(name, newNode ?? oldNode ?? {});
      for (const response of watchers) response.write(`${JSON.stringify({ type, object })}\n`);
    }
  });
  const objectOf = (
    name: string,
    { taints = [], annotations = {}, conditions, addresses }: FakeNode,
  ): object => ({
    kind: 'Node',
    metadata: { name, annotations, resourceVersion: `${version}` },
    spec: { taints: taints.map((key) => ({ key, effect: 'NoExecute' })) },
    status: { conditions, addresses },
  });
  return {
    /** All in two pages, as the API does with many. */
    list(query: URLSearchParams): object {
      const all = Object.entries(current).map(([name, node]) => objectOf(name, node));
      const isSecondPage = (query.get('continue') ?? '') !== '';
      const continuation = isSecondPage || all.length < 2 ? {} : { continue: 'more' };
      const items = isSecondPage
        ? all.slice(1)
        : all.slice(0, 'continue' in continuation ? 1 : all.length);
      return {
        kind: 'NodeList',
        metadata: { resourceVersion: `${version}`, ...continuation },
        items,
      };
    },
    watch(response: ServerResponse): void {
      response.writeHead(200, { 'content-type': 'application/json' });
      response.flushHeaders();
      watchers.add(response);
      response.on('close', () => watchers.delete(response));
    },
  };
}

/** A Lease, which only who has read it last may write. `path`: where the test reads it. */
export function createLease(manifest: Manifest | undefined, path: string) {
  let version = 1;
  let lease: Manifest | undefined = manifest;
  const currentLease = (): object => ({
    ...lease,
    metadata: { ...lease?.metadata, resourceVersion: `${version}` },
  });
  return {
    get: currentLease,
    /** Undefined for a conflict. */
    put(submitted: Manifest & { readonly metadata: { readonly resourceVersion?: string } }) {
      if (submitted.metadata.resourceVersion !== `${version}`) return undefined;
      version += 1;
      lease = submitted;
      writeFileSync(path, JSON.stringify(submitted));
      return currentLease();
    },
  };
}
