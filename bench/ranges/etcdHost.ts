// A host that gets its ranges from etcd: it lists the subnets, creates the key of a free one, and watches all of them.

import { randomInt } from 'node:crypto';
import { type ClientHttp2Session, connect } from 'node:http2';
import { serve } from '../../tests/support/remote.ts';
import { create, list, watch } from '../ipam/etcdClient.ts';
import { cpuMs, rangeCount, WatchedRanges } from './subject.ts';

const folder = 'subnets';
const keys = Array.from({ length: rangeCount }, (_, at) => `${folder}/10.244.${at}.0-24`);
const value = JSON.stringify({ name: `host-${process.pid}`, addresses: ['127.0.0.1'] });
const watched = new WatchedRanges();
let session: ClientHttp2Session;

/** A random choice seldom collides with that of another host. */
async function requestRange(): Promise<void> {
  const taken = new Set(await list(session, folder));
  const free = keys.filter((key) => !taken.has(key));
  if (!(await create(session, String(free[randomInt(free.length)]), value))) await requestRange();
}

const functions = {
  /** Connects, and gets a first range as a new peer does. */
  async open(url: string) {
    session = connect(url);
    await watch(session, folder, (key) => watched.add(key));
    for (const key of await list(session, folder)) watched.add(key);
    await requestRange();
  },
  async request(count: number) {
    for (let done = 0; done < count; done++) await requestRange();
  },
  untilWatched: (count: number) => watched.until(count),
  cpuMs,
};

export type EtcdHost = typeof functions;

serve(functions);
