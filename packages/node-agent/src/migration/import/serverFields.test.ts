import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { withoutServerFields } from './serverFields.ts';

const plain = { kind: 'K', metadata: { name: 'lan', labels: { on: 'yes' } }, spec: { uid: '1' } };
const saved = { ...plain, metadata: { ...plain.metadata, resourceVersion: '7', uid: 'u' } };

it.each([
  ['JSON', JSON.stringify],
  ['JSON with tabs', (value: object) => JSON.stringify(value, undefined, '\t')],
  ['YAML', stringify],
])(
  'the import removes server-set Kubernetes fields from an object and from list items in %s',
  (_, format) => {
    const cleaned = (value: object) =>
      parse(withoutServerFields(format(value)), { version: '1.1' });
    expect(cleaned(saved)).toEqual(plain);
    expect(cleaned({ items: [saved, saved] })).toEqual({ items: [plain, plain] });
  },
);

it('the import does not change a file without server-set Kubernetes fields', () => {
  const text = `# our network\n${stringify(plain)}`;
  expect(withoutServerFields(text)).toBe(text);
});
