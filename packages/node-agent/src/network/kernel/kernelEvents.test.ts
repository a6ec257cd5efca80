import { afterEach, expect, test, vi } from 'vitest';
import { watchKernelEvents } from './kernelEvents.ts';

afterEach(() => vi.useRealTimers());

test.each([
  ['is missing', '/nonexistent/hedgerow-ipam'],
  ['fails', '/bin/false'],
  ['prints something else', '/bin/echo'],
])('the kernel watch falls back to polling every 30 s if the plugin %s', async (_, plugin) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const onChange = vi.fn();
  const watch = watchKernelEvents(onChange, plugin);
  while (vi.getTimerCount() === 0) await new Promise((resolve) => setImmediate(resolve));
  vi.advanceTimersByTime(90_000);
  expect(onChange).toHaveBeenCalledTimes(3);
  watch.stop();
  expect(vi.getTimerCount()).toBe(0);
});
