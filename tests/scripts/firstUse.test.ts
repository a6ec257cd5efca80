// The bundles load some dependencies at first use, behind proxies. Every kind of export must work through them.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { commonOptions } from '../../scripts/build/bundleOptions.mjs';
import { root } from '../../scripts/setup/paths.mjs';

const contents = `
import { generateKeyPairFromSeed } from '@libp2p/crypto/keys';
import { CST, Lexer, parse, YAMLParseError } from 'yaml';
console.log(parse('a: 7').a, CST.tokenType([...new Lexer().lex('[')].at(-1)));
try { parse('a: ['); } catch (error) { console.log(error instanceof YAMLParseError, {} instanceof YAMLParseError); }
generateKeyPairFromSeed('Ed25519', new Uint8Array(32))
  .then(({ publicKey }) => console.log(Buffer.from(publicKey.raw).toString('hex', 0, 8)));`;

it('a bundle can call, construct and read the exports of a lazily loaded module', async () => {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: join(root, 'packages/node-agent') },
    plugins: commonOptions.plugins,
    bundle: true,
    platform: 'node',
    write: false,
  });
  const input = outputFiles[0]?.text ?? '';
  expect(execFileSync(process.execPath, { input, encoding: 'utf8', env: {} })).toBe(
    '7 flow-seq-start\ntrue false\n3b6a27bcceb6a42d\n',
  );
});
