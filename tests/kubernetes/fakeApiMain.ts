// The process behind fakeApi.ts. Arguments: its folder, and the address to listen on.

import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { createLease, createNodes } from './fakeNodes.ts';
import type { Manifest, Rule } from './manifests.ts';

interface Secret extends Pick<Manifest, 'apiVersion' | 'kind'> {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly data?: Readonly<Record<string, string>>;
}

const [folder = '', address = ''] = process.argv.slice(2);
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
const manifests: readonly Manifest[] = JSON.parse(read('manifests.json'));
const nodes = createNodes(join(folder, 'nodes.json'));
const lease = createLease(
  manifests.find(({ kind }) => kind === 'Lease'),
  join(folder, 'lease.json'),
);
const events = new Map<string, object>();
const conditions = new Map<string, object>();
const secrets = new Map<string, Secret>();
for (const each of manifests.filter(({ kind }) => kind === 'Secret')) {
  const { name } = each.metadata;
  secrets.set(name, {
    ...each,
    metadata: { ...each.metadata, uid: randomUUID(), resourceVersion: '1' },
  });
}

const server = createServer({ key: read('key.pem'), cert: read('ca.crt') }, async (...call) => {
  const [request, response] = call;
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) text += chunk;
  annotate();
  handleRequest(request, response, text);
});
server.listen(6443, address, saveSecrets);

/** Writes a file that is whole whenever the test reads it. */
function publish(name: string, value: unknown): void {
  writeFileSync(join(folder, `${name}.new`), JSON.stringify(value));
  renameSync(join(folder, `${name}.new`), join(folder, `${name}.json`));
}

function saveSecrets(): void {
  publish('secrets', Object.fromEntries(secrets));
}

/** Adds the annotations that the test has left for the join Secret. */
function annotate(): void {
  const secret = secrets.get('hedgerow-join');
  if (secret === undefined || !existsSync(join(folder, 'annotations.json'))) return;
  const annotations = { ...secret.metadata.annotations, ...JSON.parse(read('annotations.json')) };
  const resourceVersion = `${Number(secret.metadata.resourceVersion) + 1}`;
  const metadata = { ...secret.metadata, annotations, resourceVersion };
  secrets.set(metadata.name, { ...secret, metadata });
  rmSync(join(folder, 'annotations.json'));
}

function handleRequest(
  { method, url = '', headers }: IncomingMessage,
  response: ServerResponse,
  text: string,
) {
  const respond = (status: number, body: unknown): void => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  const account = headers.authorization?.replace('Bearer ', '') ?? '';
  if (url.startsWith('/api/v1/nodes?')) {
    const query = new URL(url, 'https://api').searchParams;
    const verb = query.has('watch') ? 'watch' : 'list';
    if (!isAllowed(account, verb, 'nodes'))
      return respond(403, { message: `${account} may not ${verb} nodes` });
    return verb === 'watch' ? nodes.watch(response) : respond(200, nodes.list(query));
  }
  if (url.startsWith('/api/v1/nodes/')) return respond(patchCondition(account, text), {});
  if (url.startsWith('/api/v1/pods?')) {
    if (!isAllowed(account, 'list', 'pods'))
      return respond(403, { message: `${account} may not list pods` });
    const items = existsSync(join(folder, 'pods.json')) ? JSON.parse(read('pods.json')) : [];
    return respond(200, { metadata: {}, items });
  }
  if (url.startsWith('/api/v1/namespaces/default/events'))
    return respond(...handleEventRequest(method, url, text));
  if (url === '/apis/coordination.k8s.io/v1/namespaces/hedgerow/leases/hedgerow-controller') {
    const verb = method === 'PUT' ? 'update' : 'get';
    if (!isAllowed(account, verb, 'leases', 'hedgerow-controller'))
      return respond(403, { message: `${account} may not ${verb} it` });
    const leaseReply = verb === 'get' ? lease.get() : lease.put(JSON.parse(text));
    return leaseReply === undefined
      ? respond(409, { message: 'it has been modified' })
      : respond(200, leaseReply);
  }
  const name = /^\/api\/v1\/namespaces\/hedgerow\/secrets\/([\w-]+)(\?|$)/.exec(url)?.[1] ?? '';
  const secret = secrets.get(name);
  const verb = { PUT: 'update', PATCH: 'patch' }[method ?? ''] ?? 'get';
  if (!isAllowed(account, verb, 'secrets', name))
    return respond(403, { message: `${account} may not ${verb} secret ${name}` });
  if (verb === 'patch') {
    const metadata = { name, uid: randomUUID(), resourceVersion: '1' };
    secrets.set(name, secret ?? { ...JSON.parse(text), metadata });
    return respond(200, secrets.get(name));
  }
  if (secret === undefined) return respond(404, { message: `${url} not found` });
  if (verb === 'get') return respond(200, secret);
  const submitted: Secret = JSON.parse(text);
  const { resourceVersion } = secret.metadata;
  if (submitted.metadata.resourceVersion !== resourceVersion)
    return respond(409, { message: `secret ${name} has been modified` });
  const isHeld = name === 'hedgerow-join' && existsSync(join(folder, 'hold'));
  const holdPoint = isHeld ? read('hold') : '';
  const next = { ...submitted.metadata, resourceVersion: `${Number(resourceVersion) + 1}` };
  if (holdPoint !== 'before') secrets.set(name, { ...submitted, metadata: next });
  saveSecrets();
  if (isHeld) return renameSync(join(folder, 'hold'), join(folder, 'held'));
  return respond(200, secrets.get(name));
}

/** Returns the status code. */
function patchCondition(account: string, text: string): number {
  if (!isAllowed(account, 'patch', 'nodes/status')) return 403;
  const { metadata, status } = JSON.parse(text);
  const [condition] = status.conditions;
  conditions.set(`${metadata.name} ${condition.type}`, condition);
  publish('conditions', Object.fromEntries(conditions));
  return 200;
}

/** Lists no earlier Events, and checks no rights. */
function handleEventRequest(
  method: string | undefined,
  url: string,
  text: string,
): [number, object] {
  if (url.includes('?')) return [200, { items: [] }];
  if (method === 'GET') {
    const found = events.get(url.split('/').at(-1) ?? '');
    return found === undefined ? [404, {}] : [200, found];
  }
  const written = JSON.parse(text);
  events.set(written.metadata.name, written);
  publish('events', [...events.values()]);
  return [200, written];
}

/** By the roles that are bound to the service account. Only what no names limit is allowed without one. */
function isAllowed(account: string, verb: string, resource: string, name?: string): boolean {
  const bindings = manifests.filter(({ subjects }) =>
    subjects?.some((each) => each.name === account),
  );
  const rules = bindings.flatMap(({ roleRef }): readonly Rule[] => {
    const role = manifests.find(
      (each) => each.kind === roleRef?.kind && each.metadata.name === roleRef.name,
    );
    return role?.rules ?? [];
  });
  return rules.some(
    ({ resources, resourceNames, verbs }) =>
      resources.includes(resource) &&
      verbs.includes(verb) &&
      (resourceNames === undefined || (name !== undefined && resourceNames.includes(name))),
  );
}
