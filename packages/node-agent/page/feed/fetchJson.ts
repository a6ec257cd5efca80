/** Requests to the agent that served the page, as a function and as a hook. */
import { useEffect, useState } from 'preact/hooks';
import { parseReport } from './reports.ts';

/** The answer of `GET path`, or undefined when there is none: the agent is unreachable, or refused. */
export async function fetchJson<T>(path: string): Promise<T | undefined> {
  try {
    const response = await fetch(path);
    return response.ok ? parseReport<T>(await response.text()) : undefined;
  } catch {
    return undefined;
  }
}

/** Debounces requests, because keyboard navigation passes over many places. */
const debounceMs = 120;

/**
 * The response to `GET path`, or undefined until it arrives. Fetches it again `refreshMs` after each response, and at
 * once when `refreshKey` changes.
 */
export function useFetch<T>(path: string, refreshKey: unknown, refreshMs: number): T | undefined {
  const [answer, setAnswer] = useState<{ readonly path: string; readonly value: T | undefined }>();
  useEffect(() => {
    let isActive = true;
    async function refresh(): Promise<void> {
      if (!document.hidden) {
        const value = await fetchJson<T>(path);
        if (isActive) setAnswer({ path, value });
      }
      if (isActive) timer = setTimeout(refresh, refreshMs);
    }
    let timer = setTimeout(refresh, debounceMs);
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [path, refreshKey, refreshMs]);
  return answer !== undefined && answer.path === path ? answer.value : undefined;
}
