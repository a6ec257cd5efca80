/** Orders about other members: an operator's node needs none, elsewhere an authority signs them. */
import { ok, type Result } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/crypto';
import type { Order } from '@hedgerow/core/entries';
import { callAgent, type Encoded } from '../api/index.ts';
import { authorityOf } from './authority.ts';
import type { CommandContext } from './commands/types.ts';

/** An order as the API takes it, or nothing. */
type Said = Result<{ readonly order?: Encoded<Order> }>;

/** The order of the authority whose key the flag names; nothing where it names none. */
export async function orderOf(
  context: CommandContext,
  member: string,
  what: 'forget' | 'leave',
): Promise<Said> {
  const { config, command } = context;
  if (command.opts<{ authorityKey?: string }>().authorityKey === undefined) return ok({});
  const signer = await authorityOf(context);
  return signer.ok ? orderBy(signer.value, config.run, member, what) : signer;
}

/** The order of this authority, for the cluster of the agent that runs here. */
export async function orderBy(
  signer: Signer,
  runDir: string,
  member: string,
  what: 'forget' | 'leave',
): Promise<Said> {
  const status = await callAgent(runDir, 'GET /v1/status');
  if (!status.ok) return status;
  const { signLeaveOrder, signOrder } = await import('@hedgerow/core/entries');
  const sign = what === 'leave' ? signLeaveOrder : signOrder;
  return ok({ order: inText(sign(status.value.network, signer, member)) });
}

/** As the API takes it. */
export function inText<T extends Order>(order: T): Encoded<T> {
  return { ...order, signature: Buffer.from(order.signature).toString('base64') };
}
