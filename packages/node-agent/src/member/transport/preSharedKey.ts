// Encrypts every connection with the cluster's pre-shared key, and checks that both sides have the same one. Without
// the check, a wrong key would show as garbage and a timeout seconds later. With it, both sides know within one round
// trip.

import { createHmac, randomBytes } from 'node:crypto';
import type { ConnectionProtector, MessageStream, MultiaddrConnection } from '@libp2p/interface';
import { AbstractMultiaddrConnection, byteStream } from '@libp2p/utils';
import { withAdaptiveTimeout } from './adaptiveTimeout.ts';
import { roundTripsTimeoutMs } from './protocols.ts';
import { SlowHandshakeError } from './stagedTcp.ts';
import { type Cipher, streamCipher } from './streamCipher.ts';

/** How long a peer may take to show that it has the pre-shared key. */
const handshakeTimeoutMs = roundTripsTimeoutMs(2);

/**
 * The first bytes that each side sends encrypted. They only detect a wrong key: an attacker could echo them. The
 * encryption and the handshake that follows keep attackers out.
 */
const keyProofBytes: Uint8Array = new TextEncoder().encode('hedgerow/key-proof/2\n');

/** The two sides have different pre-shared keys. */
class WrongKeyError extends Error {
  override name = 'WrongKeyError';
}

/** The other side accepted the connection and then said nothing, or hung up. */
class NoHandshakeError extends Error {
  override name = 'NoHandshakeError';
}

/** The dialler identifies its key by `keyIdLength` bytes: a salt of `saltLength` bytes, and then a truncated hash. */
const saltLength = 8;
const keyIdLength = 16;

/**
 * A protector for `createLibp2p`. `keys` returns the accepted keys, the preferred one first. The dialler identifies its
 * key, so that two can be in use during a rotation. After an address refuses one key, the next dial to it uses the next
 * key. `onWrongKey` gets the address of an inbound peer with an unknown key. Only inbound peers may use `pollKey`.
 */
export function pskProtector(
  keys: () => readonly Uint8Array[],
  onWrongKey: (address: string) => void,
  pollKey?: Uint8Array,
): () => ConnectionProtector {
  const refusalCountByAddress = new Map<string, number>();
  return () => ({
    protect: (connection, options) =>
      withAdaptiveTimeout(handshakeTimeoutMs, async (timeout) => {
        // Abort as soon as the connection closes. Otherwise libp2p would count it as pending until the timeout.
        const closed = new AbortController();
        connection.addEventListener('close', () => closed.abort(), { once: true });
        const signals = [timeout, closed.signal];
        if (options?.signal !== undefined) signals.push(options.signal);
        const signal = AbortSignal.any(signals);
        const address = addressOf(connection);
        const acceptedKeys = keys();
        if (acceptedKeys.length === 1) refusalCountByAddress.clear();
        const refusalCount = refusalCountByAddress.get(address) ?? 0;
        const selectedKey =
          connection.direction === 'outbound'
            ? await announceKey(
                connection,
                acceptedKeys[refusalCount % acceptedKeys.length],
                signal,
              )
            : await identifyKey(connection, acceptedKeys, pollKey, signal);
        const stream = await exchangeProofs(selectedKey, signal).catch((cause: Error) => {
          throw timeout.aborted ? new SlowHandshakeError('', { cause }) : cause;
        });
        if (stream !== undefined) return stream;
        // An outbound failure is logged like any other failed dial, so only an inbound one calls `onWrongKey`.
        if (connection.direction === 'outbound')
          refusalCountByAddress.set(address, refusalCount + 1);
        else onWrongKey(address);
        throw new WrongKeyError('the other side has another pre-shared key');
      }),
  });
}

/** A raw connection, and the key that is tried on it. */
interface SelectedKey {
  readonly connection: MessageStream;
  readonly psk: Uint8Array;
}

/** Tells the listener which key the dialler uses, by a salted hash that only holders of the key can check. */
async function announceKey(
  connection: MessageStream,
  psk: Uint8Array | undefined,
  signal: AbortSignal,
): Promise<SelectedKey> {
  if (psk === undefined) throw new Error('a host without a pre-shared key');
  const bytes = byteStream(connection);
  await bytes.write(keyIdOf(psk, randomBytes(saltLength)), { signal });
  return { connection: bytes.unwrap(), psk };
}

/**
 * Finds the key that the dialler identified. If it is unknown, uses the first key, so that the proof fails on both
 * sides. A node that has no cluster's key yet hangs up instead.
 */
async function identifyKey(
  connection: MessageStream,
  keys: readonly Uint8Array[],
  pollKey: Uint8Array | undefined,
  signal: AbortSignal,
): Promise<SelectedKey> {
  const bytes = byteStream(connection);
  const keyIdBytes = await bytes.read({ bytes: keyIdLength, signal }).catch((error: Error) => {
    throw new NoHandshakeError(`invalid key name: ${error.message}`);
  });
  const keyId = keyIdBytes.subarray();
  const salt = keyId.subarray(0, saltLength);
  const psk = [...keys, pollKey].find((key) => key && keyIdOf(key, salt).equals(keyId)) ?? keys[0];
  if (psk === undefined) throw new NoHandshakeError('this host belongs to no cluster yet');
  return { connection: bytes.unwrap(), psk };
}

function keyIdOf(psk: Uint8Array, salt: Uint8Array): Buffer {
  const hash = createHmac('sha256', psk).update(salt).digest();
  return Buffer.concat([salt, hash]).subarray(0, keyIdLength);
}

/** The encrypted connection, or undefined if the peer has another key. */
async function exchangeProofs(
  { connection, psk }: SelectedKey,
  signal: AbortSignal,
): Promise<MessageStream | undefined> {
  try {
    const bytes = byteStream(await encryptConnection(connection, psk, signal));
    const [remoteProof] = await Promise.all([
      bytes.read({ bytes: keyProofBytes.length, signal }),
      bytes.write(keyProofBytes, { signal }),
    ]);
    const stream = bytes.unwrap();
    return Buffer.from(remoteProof.subarray()).equals(keyProofBytes) ? stream : undefined;
  } catch (error) {
    throw new NoHandshakeError(
      `no handshake under the pre-shared key: ${(error as Error).message}`,
    );
  }
}

/** Where a raw connection comes from. */
function addressOf(connection: MessageStream): string {
  const { remoteAddr } = connection as { remoteAddr?: unknown };
  return remoteAddr === undefined ? 'an unknown address' : String(remoteAddr);
}

/** The length of ChaCha20's IV. Its first four bytes are the block counter, which starts at 0. */
const ivLength = 16;
const counterLength = 4;

type SendResult = ReturnType<AbstractMultiaddrConnection['sendData']>;
type OutgoingData = Parameters<AbstractMultiaddrConnection['sendData']>[0];

/** Exchanges random IVs, and returns the connection encrypted with the 32-byte `key`. Rejects if the signal aborts. */
export async function encryptConnection(
  connection: MessageStream,
  key: Uint8Array,
  signal: AbortSignal,
): Promise<MessageStream> {
  const bytes = byteStream(connection);
  const localIv = Buffer.concat([
    Buffer.alloc(counterLength),
    randomBytes(ivLength - counterLength),
  ]);
  const [remoteIv] = await Promise.all([
    bytes.read({ bytes: ivLength, signal }),
    bytes.write(localIv, { signal }),
  ]);
  const inner = bytes.unwrap() as MultiaddrConnection;
  return new PskEncryptedConnection(
    inner,
    streamCipher(key, localIv),
    streamCipher(key, remoteIv.subarray()),
  );
}

/**
 * A connection encrypted with the cluster's pre-shared key: ChaCha20 in both directions, each with an IV that its
 * sender chose. This layer keeps out peers without the key; Noise, above it, makes the traffic private to the two
 * peers.
 *
 * It replaces `@libp2p/pnet`, whose cipher keeps the state of all connections in one memory area that only grows. After
 * one chunk of 0.7 MB or a few thousand connections, that crashes the process about a thousand messages later.
 */
class PskEncryptedConnection extends AbstractMultiaddrConnection {
  readonly #inner: MultiaddrConnection;
  readonly #encrypt: Cipher;

  constructor(inner: MultiaddrConnection, encrypt: Cipher, decrypt: Cipher) {
    const { remoteAddr, direction, log } = inner;
    super({ remoteAddr, direction, log: log.newScope('key') });
    this.#inner = inner;
    this.#encrypt = encrypt;
    inner.addEventListener('message', ({ data }) => {
      const parts = data instanceof Uint8Array ? [data] : data;
      for (const part of parts) this.onData(decrypt(part));
    });
    inner.addEventListener('drain', () => this.onMuxerDrain());
    inner.addEventListener('close', ({ error, local }) => {
      if (error === undefined) this.onTransportClosed();
      else if (local === true) this.abort(error);
      else this.onRemoteReset();
    });
  }

  override async sendClose(options?: Parameters<MultiaddrConnection['close']>[0]): Promise<void> {
    await this.#inner.close(options);
  }

  override sendData(data: OutgoingData): SendResult {
    const canSendMore = this.#inner.send(this.#encrypt(data.subarray()));
    return { sentBytes: data.byteLength, canSendMore };
  }

  override sendReset(error: Error): void {
    this.#inner.abort(error);
  }

  override sendPause(): void {
    this.#inner.pause();
  }

  override sendResume(): void {
    this.#inner.resume();
  }
}
