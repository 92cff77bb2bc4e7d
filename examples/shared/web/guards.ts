/** Makes the browser ask before it leaves the page, until the returned function is called. A draft does that by itself. */
export function guardUnload(): () => void {
  const ask = (event: Event) => event.preventDefault();
  addEventListener('beforeunload', ask);
  return () => removeEventListener('beforeunload', ask);
}

/** The second click of a double click may hit the button of the entry that has moved into this place. */
export function isFirstClick({ detail }: { detail: number }): boolean {
  return detail < 2;
}
