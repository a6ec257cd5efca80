// A released version of the direct protocol carries every type of message that its release had, and no later one.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import {
  version9,
  version10,
  version11,
} from '../../packages/node-agent/src/transport/directVersions.ts';
import { requires } from '../support/requires.ts';

const source = 'packages/core/src/cluster/contract/messages.ts';

// Only the choice of types is under test, so the messages need no content.
vi.mock('@hedgerow/core/internal/codec', () => ({
  encodeMessage: () => new Uint8Array(),
  decodeMessage: undefined,
}));

const typesIn = (text: string) => [...text.matchAll(/ type: '(\w+)'/g)].map(([, type]) => type);

for (const [commit, version] of [
  ['45f18412', version9],
  ['43d9bbca', version10],
  ['cab37533', version11],
] as const) {
  it.skipIf(requires({ release: commit }))(
    `protocol version ${version.version} encodes exactly the message types of its release`,
    () => {
      const released = execFileSync('git', ['show', `${commit}:${source}`], { encoding: 'utf8' });
      const sent = typesIn(readFileSync(source, 'utf8')).filter(
        (type) => version.encode({ type, ask: {}, result: {} } as never) !== undefined,
      );
      expect(sent).toContain('hello');
      expect(sent.sort()).toEqual(typesIn(released).sort());
    },
  );
}
