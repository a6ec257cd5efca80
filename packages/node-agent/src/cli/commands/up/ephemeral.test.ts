import { expect, it } from 'vitest';
import { FakeHost, hostThatIsUp, refusalOf, token, upPlan } from './testHost.ts';

it('up founds no cluster with --ephemeral', async () => {
  expect(refusalOf(await upPlan(new FakeHost(), { ephemeral: true }))).toMatch(
    /^bad-option: A founder must be a lasting member/,
  );
});

it.each([true, false])('a repeated up refuses only another mark than %s', async (ephemeral) => {
  const host = await hostThatIsUp({ token, ephemeral });
  Object.assign(host.state, { member: { ...host.state.member, ...(ephemeral && { ephemeral }) } });
  for (const request of [{}, { token }, { token, ephemeral }])
    expect(refusalOf(await upPlan(host, request))).toBe('no refusal');
  expect(refusalOf(await upPlan(host, { token, ephemeral: !ephemeral }))).toMatch(
    /^bad-option: This host joined as .* run "hedgerow down"/,
  );
});
