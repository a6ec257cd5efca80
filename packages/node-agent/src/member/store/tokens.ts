// The join tokens that were created or used on this node, and the members that joined with them. A use is stored before
// the admission, so that a crash cannot make it available again.
import type { DatabaseSync } from 'node:sqlite';
import { transactDurably, tryStorage } from './database.ts';
import { assertIntact, selectChecked } from './rowChecksums.ts';
import type { Store } from './types.ts';

/** Creates the store's methods for join tokens. */
export function createTokenMethods(
  database: DatabaseSync,
  path: string,
): Pick<Store, 'tokens' | 'recordToken' | 'revokeToken' | 'dropTokens'> {
  const selectTokens = database.prepare(
    `${selectChecked('id, invitation, revoked', 'tokens')} ORDER BY id`,
  );
  const selectUses = database.prepare(
    `${selectChecked('member', 'token_uses')} WHERE token = ? ORDER BY member`,
  );
  const insertToken = database.prepare(
    'INSERT OR IGNORE INTO tokens (id, invitation, revoked, sum) VALUES (:id, :invitation, 0, row_sum(:id, :invitation, 0))',
  );
  const insertUse = database.prepare(
    'INSERT OR IGNORE INTO token_uses (token, member, sum) VALUES (:id, :member, row_sum(:id, :member))',
  );
  const revokeStatement = database.prepare(
    'UPDATE tokens SET revoked = 1, sum = row_sum(id, invitation, 1) WHERE id = ?',
  );
  return {
    tokens: () =>
      tryStorage(path, () =>
        selectTokens
          .all()
          .map(assertIntact)
          .map(({ id, invitation, revoked }) => ({
            id: String(id),
            invitation: Uint8Array.from(invitation as Uint8Array),
            isRevoked: revoked === 1,
            members: selectUses
              .all(id as string)
              .map(assertIntact)
              .map(({ member }) => String(member)),
          })),
      ),
    recordToken: ({ id, invitation }, member) =>
      transactDurably(database, path, () => {
        insertToken.run({ id, invitation });
        if (member !== undefined) insertUse.run({ id, member });
      }),
    revokeToken: (id) => transactDurably(database, path, () => revokeStatement.run(id).changes > 0),
    dropTokens: (ids, singleUses) =>
      transactDurably(database, path, () => {
        for (const id of ids) {
          database.prepare('DELETE FROM tokens WHERE id = ?').run(id);
          database.prepare('DELETE FROM token_uses WHERE token = ?').run(id);
        }
        const deleteUse = database.prepare('DELETE FROM token_uses WHERE token = ? AND member = ?');
        for (const use of singleUses) deleteUse.run(...use);
      }),
  };
}
