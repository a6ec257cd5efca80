import { expect, it, vi } from 'vitest';
import { storageRefusal } from './database.ts';

vi.mock('../../support/upHost.ts', () => ({
  isManagedByUpCommand: (stateDir: string) => stateDir === '/of-up',
}));

it.each([
  ['/of-up', ['hedgerow down --force', 'hedgerow up TOKEN', 'hedgerow up']],
  ['/other', ['hedgerow rejoin TOKEN']],
])(
  'the error for a damaged database in the state directory %s advises the commands %j',
  (stateDir, commands) => {
    const refused = storageRefusal('storage-corrupt', `${stateDir}/state.db`);
    expect(!refused.ok && refused.error.message.match(/hedgerow [^`]+/g)).toEqual(commands);
  },
);
