import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { promptLine } from './io.ts';

/** What a question gives when these keys are pressed. */
function pressed(keys: string): Promise<string> {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const line = promptLine({ input, output, terminal: true }, 'Type elm to go on: ');
  input.write(keys);
  return line;
}

it('a prompt that is ended with Ctrl+C or Ctrl+D returns an empty answer', async () => {
  expect(await pressed('elm\r')).toBe('elm');
  expect(await pressed('el\u0003')).toBe('');
  expect(await pressed('\u0004')).toBe('');
});
