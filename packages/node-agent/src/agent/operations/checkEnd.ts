/**
 * The last check before a migration ends: every member looks at its containers once more.
 *
 * Guarantee: the end is refused while a member finds an address of the old allocator, cannot inspect all its network namespaces, or
 * does not answer. A member answers with CBOR `[unseen, [pool, ...]]`: what it could not inspect, and the pools with such an address.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { afterStep, positionOf, stageOf } from '@hedgerow/core/internal/fence';
import { decode, encode } from 'cborg';
import * as z from 'zod';
import type { MigrationStep } from '../../contract/migrations.ts';
import { addressesSeen } from '../../host/leaks/index.ts';
import type { Parts } from '../runtime/parts.ts';
import { holdStrays } from '../tasks/watchStrays.ts';

const maxUnseen = 1_000;
const shape = z.tuple([z.string().max(maxUnseen), z.array(z.string().max(63)).max(256)]);
type Answer = z.infer<typeof shape>;

const mostNamed = 5;
const noAnswer = 'it does not answer, or its agent is too old to check';

/** What this node answers an operator that is about to end a migration. */
export async function answerLook(parts: Parts): Promise<Uint8Array> {
  return encode(await look(parts));
}

async function look(parts: Parts): Promise<Answer> {
  const pools = [...(parts.shell.state.fences?.keys() ?? [])];
  const [{ unseen = '' }, ...found] = await Promise.all([
    addressesSeen(),
    ...pools.map((pool) => holdStrays(parts, pool)),
  ]);
  await parts.kernel.look();
  return [unseen.slice(0, maxUnseen), pools.filter((_, at) => found[at])];
}

async function ask(parts: Parts, member: MemberId): Promise<Answer | undefined> {
  if (member === parts.shell.state.member) return look(parts);
  const bytes = await parts.transport.askToLook(member);
  try {
    return bytes && shape.parse(decode(bytes, { strict: true }));
  } catch {
    return undefined;
  }
}

/** Codes: `not-imported`, `blind`, and those of the step itself. */
export async function checkEnd(
  parts: Parts,
  asked: Extract<MigrationStep, { step: 'end' }>,
): Promise<Result<void>> {
  const { pool, abandon = false, ignoreBlind = false } = asked;
  const position = positionOf(parts.shell.state, parts.env, pool);
  const { fence } = position;
  // The step itself explains why it is refused.
  if (fence?.state !== 'open' || !afterStep(position, asked).ok) return ok(undefined);
  const members = position.members();
  const answers = await Promise.all(members.map((member) => ask(parts, member)));
  if (abandon) return ok(undefined);
  const running = members.filter((_, at) => answers[at]?.[1].includes(pool));
  if (running.length > 0) {
    return refuse(
      'not-imported',
      `The old allocator of pool ${pool} may still run on ${running.join(', ')}: a container there has an address of its range that Hedgerow did not allocate. Run "hedgerow import" there again. The migration stays open.`,
    );
  }
  const blind = members.flatMap((member, at) => {
    // With `force`, the operator has confirmed that a member which never imported has no old containers.
    const unseen = answers[at]?.[0] ?? (stageOf(fence, member) === 'none' ? '' : noAnswer);
    return unseen === '' ? [] : [`${member} (${unseen})`];
  });
  if (blind.length === 0 || ignoreBlind) return ok(undefined);
  const more = blind.length > mostNamed ? ` and ${blind.length - mostNamed} more` : '';
  return refuse(
    'blind',
    `Cannot check for containers of the old allocator of pool ${pool} on ${blind.slice(0, mostNamed).join(', ')}${more}. Their addresses could be allocated twice. Run "hedgerow doctor" there, and repeat this command. If you have checked those nodes yourself, add \`ignoreBlind\`. The migration stays open.`,
  );
}
