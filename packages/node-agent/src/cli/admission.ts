/** What an authority signs to let somebody in, or to give a member another role. */
import type { Signer } from '@hedgerow/core/crypto';
import type { AdmissionBody, SignedAdmission } from '@hedgerow/core/entries';

/** The latest word counts, also over what this authority said of the member before. */
export async function admission(
  signer: Signer,
  body: Pick<AdmissionBody, 'network' | 'member' | 'role'>,
): Promise<SignedAdmission> {
  const { signAdmission } = await import('@hedgerow/core/entries');
  const { randomBytes } = await import('node:crypto');
  const sequence = Math.floor(Date.now() / 1000);
  return signAdmission(signer, { ...body, sequence, salt: randomBytes(16).toString('hex') });
}
