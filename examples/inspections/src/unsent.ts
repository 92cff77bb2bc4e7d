// Typed text that is not in the database yet. It outlasts a reload, a sign-out and the loss of its job, and only its author sees it.
import { useMemo } from 'react';
import { setLocalState, useLocalState } from './localState';

export interface Unsent {
  /** The id of the job, or the company of a new job. */
  subject: string;
  field: string;
  text: string;
}

const keyOf = (user: string | null) => `unsent:${user}`;
const parse = (json: string | null): Unsent[] => JSON.parse(json ?? '[]');

export function readUnsent(user: string | null, subject: string): Unsent[] {
  return parse(localStorage.getItem(keyOf(user))).filter((entry) => entry.subject === subject);
}

/** An empty text removes the entry. */
export function keepUnsent(user: string | null, entry: Unsent): void {
  const others = parse(localStorage.getItem(keyOf(user))).filter(
    ({ subject, field }) => subject !== entry.subject || field !== entry.field,
  );
  const all = entry.text.trim() ? [...others, entry] : others;
  setLocalState(keyOf(user), all.length > 0 ? JSON.stringify(all) : null);
}

export function forgetUnsent(user: string | null, entry: Unsent): void {
  keepUnsent(user, { ...entry, text: '' });
}

export function useUnsent(user: string | null): Unsent[] {
  const json = useLocalState(keyOf(user));
  return useMemo(() => parse(json), [json]);
}
