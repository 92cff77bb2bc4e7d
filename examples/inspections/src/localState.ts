// What all tabs of this browser share, and what outlasts a reload.
import { useSyncExternalStore } from 'react';

const listeners = new Set<() => void>();

function notify(): void {
  for (const listener of [...listeners]) {
    listener();
  }
}

addEventListener('storage', notify);

/** Calls the listener after each change in any tab, until the returned function is called. */
export function observeLocalState(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function setLocalState(key: string, value: string | null): void {
  if (value === null) {
    localStorage.removeItem(key);
  } else {
    localStorage.setItem(key, value);
  }
  notify();
}

export function useLocalState(key: string): string | null {
  return useSyncExternalStore(observeLocalState, () => localStorage.getItem(key));
}
