// One transaction of etcd's gRPC API. The JSON gateway would cost etcd CPU time that its usual clients do not.

import type { ClientHttp2Session, IncomingHttpHeaders } from 'node:http2';

/** Encodes a length-delimited field of Protocol Buffers. */
function field(number: number, ...parts: readonly (string | Buffer)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of((number << 3) | 2, ...varint(content.length)), content]);
}

function varint(value: number): readonly number[] {
  return value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)];
}

/** Encodes `TxnRequest.compare`. By default, it checks that the key's version is 0. */
const ifAbsent = (key: string): Buffer => field(1, field(3, key));
/** Encodes a `PutRequest` in `TxnRequest.success`. */
const thenPut = (key: string, value: string): Buffer =>
  field(2, field(2, field(1, key), field(2, value)));
/** Encodes a `RangeRequest` in `TxnRequest.failure`. */
const elseGet = (key: string): Buffer => field(3, field(1, field(1, key)));

/** Binds the name and the address to each other, unless either is bound. The name's key also holds the value. */
export function bind(
  session: ClientHttp2Session,
  name: string,
  address: string,
  value: object,
  timeoutMs = 60_000,
): Promise<void> {
  const [nameKey, addressKey] = [`name/${name}`, `address/${address}`];
  const message = Buffer.concat([
    ifAbsent(nameKey),
    ifAbsent(addressKey),
    thenPut(nameKey, `${address} ${JSON.stringify(value)}`),
    thenPut(addressKey, name),
    elseGet(nameKey),
  ]);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Txn',
      'content-type': 'application/grpc',
      'grpc-timeout': `${timeoutMs}m`,
      te: 'trailers',
    });
    let lastHeaders: IncomingHttpHeaders = {};
    const saveHeaders = (headers: IncomingHttpHeaders): void => {
      lastHeaders = headers;
    };
    stream.on('response', saveHeaders).on('trailers', saveHeaders).on('error', reject);
    stream.on('close', () => {
      if (lastHeaders['grpc-status'] === '0') resolve();
      else reject(new Error(`etcd refused the transaction: ${lastHeaders['grpc-message']}`));
    });
    stream.resume().end(Buffer.concat([prefix, message]));
  });
}
