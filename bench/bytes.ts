// The section about bytes of registers:
//   npm run bench -- --only bytes [--write]
import { parseArgs } from 'node:util';
import { createSection } from './page.ts';
import { registerBytes } from './registerBytes.ts';

const blocks = 20;
const { values: options } = parseArgs({ options: { write: { type: 'boolean', default: false } } });
const section = createSection('Bytes of a register');
section.print(`A node with ${blocks} open blocks, which has exchanged grants with some number of members, opens one more block. Sizes are encoded bytes
before encryption, for each of four guardians. A write carries only the change, so only the stored value grows with that number. Other
members add nothing. A seed carries the whole value, and is sent when the guardians change.
`);
section.print('| members traded with | value | write | reply | stored | seed |');
section.print('| ---: | ---: | ---: | ---: | ---: | ---: |');
for (const grantPartners of [0, 10, 100, 1000]) {
  const { value, ask, answer, row, seed } = registerBytes(blocks, grantPartners);
  section.print(`| ${[grantPartners, value, ask, answer, row, seed].join(' | ')} |`);
}
if (options.write) section.write();
