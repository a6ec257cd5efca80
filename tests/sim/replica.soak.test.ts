// Runs each script with the real Yjs replica and its validation, and with the simulator's plain set. Both must agree.
import { createYjsReplica, yjsEncoding } from '@hedgerow/core/internal/replica';
import {
  type ClusterOptions,
  type Faults,
  mixFaults,
  Random,
  type Script,
  simulate,
} from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';
import { describe, expect, it } from 'vitest';

function expectSameRuns(script: Script, options: ClusterOptions) {
  const plain = simulate(script, options);
  const yjs = simulate(script, { ...options, replica: createYjsReplica, encoding: yjsEncoding });
  expect(yjs.violation).toBe(undefined);
  expect(plain.violation).toBe(undefined);
  expect(yjs.hash).toBe(plain.hash);
  for (const [at, node] of yjs.cluster.nodes.entries()) {
    const other = plain.cluster.nodes[at];
    expect(node.replica?.ids()).toEqual(other?.replica?.ids());
    expect(node.replica?.view.canonicalBytes()).toEqual(other?.replica?.view.canonicalBytes());
    expect(node.replica?.checkpoint?.id).toBe(other?.replica?.checkpoint?.id);
    expect(node.disk.register).toEqual(other?.disk.register);
  }
}

describe("the Yjs replica, compared with the simulator's plain set", () => {
  it.each(Array.from({ length: 9 }, (_, seed) => seed))(
    'seed %i ends with the same sets, views and estates',
    (seed) => {
      // Every third seed has many Byzantine faults: validation must refuse exactly what the plain set refuses.
      const lies: Faults = seed % 3 === 0 ? { forge: 60, lie: 60, initTwice: 6 } : {};
      const faults = { ...mixFaults(new Random(seed, 9)), ...lies };
      const script = { seed, nodes: 4, lastsMs: 900_000, events: { faults } };
      expectSameRuns(script, {});
    },
  );

  it.each(Array.from({ length: 12 }, (_, at) => at + 1))(
    'seed %i of the main mix ends with the same sets, views and estates',
    (seed) => {
      const { script, options } = mainMix(seed);
      const { replica: _, encoding: __, ...plain } = options;
      expectSameRuns(script, plain);
    },
  );
});
