// The join tokens that were created or used on this node, and the members that joined with them. A use is stored before
// the admission, so that a crash cannot make it available again.
import type { DatabaseSync } from 'node:sqlite';
import { durably, guarded } from './database.ts';
import { intact, selectChecked } from './rowSums.ts';
import type { Store } from './types.ts';

/** Creates the store's methods for join tokens. */
export function tokensOf(
  database: DatabaseSync,
  path: string,
): Pick<Store, 'tokens' | 'noteToken' | 'revokeToken' | 'dropTokens'> {
  const all = database.prepare(`${selectChecked('id, invitation, revoked', 'tokens')} ORDER BY id`);
  const uses = database.prepare(
    `${selectChecked('member', 'token_uses')} WHERE token = ? ORDER BY member`,
  );
  const note = database.prepare(
    'INSERT OR IGNORE INTO tokens (id, invitation, revoked, sum) VALUES (:id, :invitation, 0, row_sum(:id, :invitation, 0))',
  );
  const use = database.prepare(
    'INSERT OR IGNORE INTO token_uses (token, member, sum) VALUES (:id, :member, row_sum(:id, :member))',
  );
  const revoke = database.prepare(
    'UPDATE tokens SET revoked = 1, sum = row_sum(id, invitation, 1) WHERE id = ?',
  );
  return {
    tokens: () =>
      guarded(path, () =>
        all
          .all()
          .map(intact)
          .map(({ id, invitation, revoked }) => ({
            id: String(id),
            invitation: Uint8Array.from(invitation as Uint8Array),
            isRevoked: revoked === 1,
            members: uses
              .all(id as string)
              .map(intact)
              .map(({ member }) => String(member)),
          })),
      ),
    noteToken: ({ id, invitation }, member) =>
      durably(database, path, () => {
        note.run({ id, invitation });
        if (member !== undefined) use.run({ id, member });
      }),
    revokeToken: (id) => durably(database, path, () => revoke.run(id).changes > 0),
    dropTokens: (ids, single) =>
      durably(database, path, () => {
        for (const id of ids) {
          database.prepare('DELETE FROM tokens WHERE id = ?').run(id);
          database.prepare('DELETE FROM token_uses WHERE token = ?').run(id);
        }
        const drop = database.prepare('DELETE FROM token_uses WHERE token = ? AND member = ?');
        for (const use of single) drop.run(...use);
      }),
  };
}
