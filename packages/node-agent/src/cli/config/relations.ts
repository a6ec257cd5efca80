/** Options that are sound alone and may not be together. */
import { defaultTuning, silentHeartbeats } from '@hedgerow/core/internal/defaults';
import { forgetAfterProblem } from '../../contract/advice.ts';

/** The options that are about each other, by their keys; times in milliseconds. */
export interface Related {
  readonly heartbeat?: number | undefined;
  readonly 'reclaim-delay'?: number | undefined;
  readonly 'forget-after'?: number | undefined;
  readonly 'low-free'?: number | undefined;
  readonly 'high-free'?: number | undefined;
}

/** What is wrong between two options: the first of them that somebody set is to be changed. */
interface Clash {
  readonly key: keyof Related;
  readonly message: string;
}

/** Everything that does not go together. */
export function clashesOf(options: Related): readonly Clash[] {
  const { heartbeatMs, reclaimMs, lowFree, highFree } = defaultTuning;
  const { heartbeat = heartbeatMs, 'reclaim-delay': delay = reclaimMs } = options;
  const { 'low-free': low = lowFree, 'high-free': high = highFree } = options;
  const clashes: Clash[] = [];
  if (delay < silentHeartbeats * heartbeat) {
    clashes.push({
      key: options['reclaim-delay'] === undefined ? 'heartbeat' : 'reclaim-delay',
      message:
        `a reclaim delay of ${delay / 1000}s is less than ${silentHeartbeats} heartbeats of ` +
        `${heartbeat / 1000}s: a few lost messages would make a live node look dead. Raise reclaim-delay or lower heartbeat`,
    });
  }
  const tooShort = forgetAfterProblem(options['forget-after'], heartbeat);
  if (tooShort !== undefined) clashes.push({ key: 'forget-after', message: tooShort });
  if (low > high) {
    clashes.push({
      key: options['low-free'] === undefined ? 'high-free' : 'low-free',
      message:
        `low-free must not exceed high-free: the node would endlessly open blocks below ${low} free addresses ` +
        `and close them above ${high}`,
    });
  }
  return clashes;
}
