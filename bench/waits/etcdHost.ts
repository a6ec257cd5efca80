// A host that keeps its ranges in etcd, as one key each, and watches those of all hosts.

import { randomInt } from 'node:crypto';
import { type ClientHttp2Session, connect } from 'node:http2';
import { serve } from '../../tests/support/remote.ts';
import { create, list, put, remove, watch } from '../ipam/etcdClient.ts';
import { type HostFunctions, reportChange, watchFunctions } from './subject.ts';

const folder = 'subnets';
const keys = Array.from({ length: 256 }, (_, at) => `${folder}/10.244.${at}.0-24`);
const ownKeys: string[] = [];
let serverUrl: string;
let session: ClientHttp2Session;

async function reopen(value?: string): Promise<void> {
  session = connect(serverUrl);
  await watch(session, folder, reportChange);
  await list(session, folder);
  if (value !== undefined) await put(session, String(ownKeys[0]), value);
}

async function request(): Promise<void> {
  const taken = new Set(await list(session, folder));
  const free = keys.filter((key) => !taken.has(key));
  const key = String(free[randomInt(free.length)]);
  if (await create(session, key, '')) ownKeys.push(key);
  else await request();
}

const returnRange = (): Promise<void> => remove(session, String(ownKeys.pop()));

const hostFunctions: HostFunctions = {
  ...watchFunctions,
  close: async () => session.destroy(),
  reopen,
  request,
  returnRange,
  leave: returnRange,
};

const functions = {
  ...hostFunctions,
  async open(url: string) {
    serverUrl = url;
    await reopen();
    await request();
  },
};

export type EtcdHost = typeof functions;

serve(functions);
