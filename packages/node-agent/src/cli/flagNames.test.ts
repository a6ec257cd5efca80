import { expect, it } from 'vitest';
import { allOptions } from './config/index.ts';
import { withFlagNames } from './flagNames.ts';

it('command line messages show library options as flags, and keep other words in backquotes', () => {
  expect(withFlagNames('choose another with `stateDir`, or run `hedgerow join`; see `docs`')).toBe(
    'choose another with --state, or run `hedgerow join`; see `docs`',
  );
});

it("rewriting options as flags leaves a user's quoted text and unknown words unchanged", () => {
  expect(withFlagNames('"laptop `member`" has `constructor`: add `force`')).toBe(
    '"laptop `member`" has `constructor`: add --force',
  );
});

it.each(['alone', 'adopt'])(
  'advice to start with `%s` becomes `hedgerow confirm-disk` on the command line',
  (option) => {
    expect(withFlagNames(`start the agent once with \`${option}\`.`)).toBe(
      'run `hedgerow confirm-disk`.',
    );
  },
);

it("the agent's options are translated to flags that the command line accepts", () => {
  const keys = new Set(allOptions.map(({ key }) => `--${key}`));
  const options = ['stateDir', 'runDir', 'listen', 'advertise', 'nodeAddresses'];
  for (const option of options) expect(keys).toContain(withFlagNames(`\`${option}\``));
});
