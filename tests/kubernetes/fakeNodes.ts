// Nodes and a Lease as the stand-in for the API of Kubernetes has them: lists, watches, and writes that count only once.

import { existsSync, readFileSync, watchFile, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import type { Manifest } from './manifests.ts';

/** What a test says of a Node. */
export interface FakeNode {
  readonly taints?: readonly string[];
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Nodes by name, as they stand in a file that the test writes. */
export type FakeNodes = Readonly<Record<string, FakeNode>>;

const pollIntervalMs = 50;

/** Answers for one file of Nodes. */
export function createNodes(path: string) {
  const read = (): FakeNodes => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {});
  let [now, version] = [read(), 1];
  const watchers = new Set<ServerResponse>();
  watchFile(path, { interval: pollIntervalMs }, () => {
    const before = now;
    now = read();
    for (const name of new Set([...Object.keys(before), ...Object.keys(now)])) {
      const [was, is] = [before[name], now[name]];
      if (JSON.stringify(was) === JSON.stringify(is)) continue;
      version += 1;
      const type = is === undefined ? 'DELETED' : was === undefined ? 'ADDED' : 'MODIFIED';
      const object = objectOf(name, is ?? was ?? {});
      for (const to of watchers) to.write(`${JSON.stringify({ type, object })}\n`);
    }
  });
  const objectOf = (name: string, { taints = [], annotations = {} }: FakeNode): object => ({
    kind: 'Node',
    metadata: { name, annotations, resourceVersion: `${version}` },
    spec: { taints: taints.map((key) => ({ key, effect: 'NoExecute' })) },
  });
  return {
    /** All in two pages, as the API does with many. */
    list(query: URLSearchParams): object {
      const all = Object.entries(now).map(([name, node]) => objectOf(name, node));
      const isSecond = (query.get('continue') ?? '') !== '';
      const more = isSecond || all.length < 2 ? {} : { continue: 'more' };
      const items = isSecond ? all.slice(1) : all.slice(0, 'continue' in more ? 1 : all.length);
      return { kind: 'NodeList', metadata: { resourceVersion: `${version}`, ...more }, items };
    },
    watch(to: ServerResponse): void {
      to.writeHead(200, { 'content-type': 'application/json' });
      to.flushHeaders();
      watchers.add(to);
      to.on('close', () => watchers.delete(to));
    },
  };
}

/** A Lease, which only who has read it last may write. `path`: where the test reads it. */
export function createLease(manifest: Manifest | undefined, path: string) {
  let version = 1;
  let lease: Manifest | undefined = manifest;
  const seen = (): object => ({
    ...lease,
    metadata: { ...lease?.metadata, resourceVersion: `${version}` },
  });
  return {
    get: seen,
    /** Undefined for a conflict. */
    put(submitted: Manifest & { readonly metadata: { readonly resourceVersion?: string } }) {
      if (submitted.metadata.resourceVersion !== `${version}`) return undefined;
      version += 1;
      lease = submitted;
      writeFileSync(path, JSON.stringify(submitted));
      return seen();
    },
  };
}
