// The library's bundle uses this in place of the global. The locks of libp2p's peer store (mortice) listen on a channel for other
// threads, although none shares them. Nothing closes that channel, and in Deno it would keep the process alive.

export class BroadcastChannel {
  addEventListener() {}
}
