// Joins the small frames that a connection sends in one turn of the event loop. Each write costs both sides two ciphers
// and a system call, whatever its size.
import type { MessageStream, StreamMuxer } from '@libp2p/interface';

/**
 * The size limit of a batch of frames. It fits into one packet on any path, so short messages still arrive where large
 * packets are dropped.
 */
const maxBatchBytes = 1150;

/** Makes the multiplexer write its frames in batches, in order. Once it is closing, it writes each frame at once. */
export function batchWrites(
  muxer: StreamMuxer & Pick<MessageStream, 'send'>,
  connection: MessageStream,
): void {
  const send = muxer.send.bind(muxer);
  const batch: Uint8Array[] = [];
  let bytes = 0;
  const flush = (): void => {
    if (batch.length === 0) return;
    bytes = 0;
    try {
      send(Buffer.concat(batch.splice(0)));
    } catch (error) {
      connection.abort(error as Error);
    }
  };
  muxer.send = (frame) => {
    if (bytes + frame.byteLength > maxBatchBytes) flush();
    const mayWait = muxer.status === 'open' && !connection.writableNeedsDrain;
    if (!mayWait || frame.byteLength > maxBatchBytes) {
      flush();
      return send(frame);
    }
    if (batch.length === 0) setImmediate(flush);
    batch.push(frame.subarray());
    bytes += frame.byteLength;
    return true;
  };
}
