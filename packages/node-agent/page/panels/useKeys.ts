/** Keyboard shortcuts that work wherever the focus is, unless the focused control needs the key. */
import { useLayoutEffect } from 'preact/hooks';

/** `handle` returns true if it used the key. Combinations with Ctrl, Alt or Meta are left to the browser. */
export function useKeys(handle: (key: string) => boolean): void {
  // Not `useEffect`: that runs a frame later, and a quick next key would act on the previous selection.
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isCombination = event.ctrlKey || event.altKey || event.metaKey;
      if (isCombination || event.defaultPrevented || isForControl(event)) return;
      if (handle(event.key)) event.preventDefault();
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  });
}

function isForControl({ target, key }: KeyboardEvent): boolean {
  if (target instanceof HTMLButtonElement) return key === 'Enter';
  if (target instanceof HTMLInputElement && target.type === 'text') return true;
  const isPicker = target instanceof HTMLInputElement || target instanceof HTMLSelectElement;
  return isPicker && /^(Arrow|Home|Enter)/.test(key);
}
