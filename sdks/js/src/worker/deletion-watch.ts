const CHECK_INTERVAL_MS = 1_000;

/**
 * Calls `onDeleted` when the site's data is cleared, until `signal` aborts. Chromium continues to accept writes to the
 * deleted files, and OPFS has no event for that. But it closes the connections of IndexedDB, so an empty database there
 * detects the deletion. Polling covers the other cases.
 *
 * Returns a function that checks for the file now, and calls back unless it is deleted.
 */
export function watchDeletion(
  folder: FileSystemDirectoryHandle,
  file: string,
  signal: AbortSignal,
  onDeleted: () => void,
): (confirmed: () => void) => void {
  const report = () => signal.aborted || onDeleted();
  const confirm = (confirmed = () => {}) =>
    folder.getFileHandle(file).then(confirmed, (error) => (error.name === 'NotFoundError' ? report() : confirmed()));
  const timer = setInterval(confirm, CHECK_INTERVAL_MS);
  signal.addEventListener('abort', () => clearInterval(timer));

  const opening = globalThis.indexedDB?.open('ibid-deletion-watch');
  opening?.addEventListener('error', (event) => event.preventDefault());
  opening?.addEventListener('success', () => {
    const close = () => opening.result.close();
    opening.result.onclose = report;
    opening.result.onversionchange = close;
    signal.addEventListener('abort', close);
  });
  return confirm;
}
