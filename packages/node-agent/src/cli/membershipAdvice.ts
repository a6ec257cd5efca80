/** Advice on spare operators and keys. It holds for most healthy clusters, so only the lists that it concerns print it. */
import { warningText } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../api/index.ts';
import { printable } from '../support/text.ts';
import type { CommandContext } from './commands/types.ts';

/** Prints the notice with this code to standard error, if the agent reports it. */
export async function printMembershipNotice(
  { config, io }: CommandContext,
  code: 'one-operator' | 'few-keys',
): Promise<void> {
  if (config.json) return;
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return;
  const notice = status.value.notices?.find((each) => each.code === code);
  if (notice !== undefined) io.err(`note: ${printable(warningText(notice))}`);
}
