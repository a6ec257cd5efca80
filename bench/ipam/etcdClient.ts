// A few calls of etcd's gRPC API. The JSON gateway would cost etcd CPU time that its usual clients do not.

import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2';

/** Encodes a length-delimited field of Protocol Buffers. */
function field(number: number, ...parts: readonly (string | Buffer)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of((number << 3) | 2, ...varint(content.length)), content]);
}

function varint(value: number): readonly number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)];
}

/** Decodes the fields with this number, of a message that has only varints and length-delimited fields. A varint is empty. */
function fieldsOf(message: Buffer, number: number): readonly Buffer[] {
  let at = 0;
  function readVarint(): number {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * readVarint();
  }
  const found: Buffer[] = [];
  while (at < message.length) {
    const [tag, value] = [readVarint(), readVarint()];
    const length = (tag & 7) === 2 ? value : 0;
    if (tag >> 3 === number) found.push(message.subarray(at, at + length));
    at += length;
  }
  return found;
}

/** Encodes `TxnRequest.compare`. By default, it checks that the key's version is 0. */
const ifAbsent = (key: string): Buffer => field(1, field(3, key));
/** Encodes a `PutRequest` in `TxnRequest.success`. */
const thenPut = (key: string, value: string): Buffer =>
  field(2, field(2, field(1, key), field(2, value)));
/** Encodes a `RangeRequest` in `TxnRequest.failure`. */
const elseGet = (key: string): Buffer => field(3, field(1, field(1, key)));
/** Encodes `key` and `range_end` for all keys that begin with `FOLDER/`. */
const keysIn = (folder: string): Buffer =>
  Buffer.concat([field(1, `${folder}/`), field(2, `${folder}0`)]);
/** Decodes the key of a `KeyValue`. */
const keyOf = (keyValue: Buffer): string => String(fieldsOf(keyValue, 1)[0]);

/** Binds the name and the address to each other, unless either is bound. The name's key also holds the value. */
export async function bind(
  session: ClientHttp2Session,
  name: string,
  address: string,
  value: object,
  timeoutMs?: number,
): Promise<void> {
  const [nameKey, addressKey] = [`name/${name}`, `address/${address}`];
  const message = Buffer.concat([
    ifAbsent(nameKey),
    ifAbsent(addressKey),
    thenPut(nameKey, `${address} ${JSON.stringify(value)}`),
    thenPut(addressKey, name),
    elseGet(nameKey),
  ]);
  await call(session, 'KV/Txn', message, timeoutMs);
}

/** Writes the key unless it exists. Returns true if it did. */
export async function create(
  session: ClientHttp2Session,
  key: string,
  value: string,
): Promise<boolean> {
  const reply = await call(session, 'KV/Txn', Buffer.concat([ifAbsent(key), thenPut(key, value)]));
  // `TxnResponse.succeeded` is absent when it is false.
  return fieldsOf(reply, 2).length > 0;
}

/** Writes the key, whether or not it exists. */
export async function put(session: ClientHttp2Session, key: string, value: string): Promise<void> {
  await call(session, 'KV/Put', Buffer.concat([field(1, key), field(2, value)]));
}

export async function remove(session: ClientHttp2Session, key: string): Promise<void> {
  await call(session, 'KV/DeleteRange', field(1, key));
}

/** Reads all keys of the folder with their values, and returns the keys. */
export async function list(
  session: ClientHttp2Session,
  folder: string,
): Promise<readonly string[]> {
  return fieldsOf(await call(session, 'KV/Range', keysIn(folder)), 2).map(keyOf);
}

/** Reports each key of the folder that is written or deleted from now on. Resolves once etcd has confirmed the watch. */
export function watch(
  session: ClientHttp2Session,
  folder: string,
  report: (key: string) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const stream = openStream(session, 'Watch/Watch', {}, (reply) => {
      resolve();
      for (const event of fieldsOf(reply, 11)) fieldsOf(event, 2).map(keyOf).forEach(report);
    });
    stream.on('error', reject).write(frame(field(1, keysIn(folder))));
  });
}

const framePrefixBytes = 5;

function frame(message: Buffer): Buffer {
  const prefix = Buffer.alloc(framePrefixBytes);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

function openStream(
  session: ClientHttp2Session,
  method: string,
  headers: Readonly<Record<string, string>>,
  onReply: (reply: Buffer) => void,
): ClientHttp2Stream {
  const stream = session.request({
    ':method': 'POST',
    ':path': `/etcdserverpb.${method}`,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...headers,
  });
  let unread = Buffer.alloc(0);
  return stream.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    while (unread.length >= framePrefixBytes) {
      const end = framePrefixBytes + unread.readUInt32BE(1);
      if (unread.length < end) break;
      onReply(unread.subarray(framePrefixBytes, end));
      unread = unread.subarray(end);
    }
  });
}

function call(
  session: ClientHttp2Session,
  method: string,
  message: Buffer,
  timeoutMs = 60_000,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let reply: Buffer;
    const stream = openStream(session, method, { 'grpc-timeout': `${timeoutMs}m` }, (received) => {
      reply = received;
    });
    let lastHeaders: IncomingHttpHeaders = {};
    const saveHeaders = (headers: IncomingHttpHeaders): void => {
      lastHeaders = headers;
    };
    stream.on('response', saveHeaders).on('trailers', saveHeaders).on('error', reject);
    stream.on('close', () => {
      if (lastHeaders['grpc-status'] === '0') resolve(reply);
      else reject(new Error(`etcd refused ${method}: ${lastHeaders['grpc-message']}`));
    });
    stream.end(frame(message));
  });
}
