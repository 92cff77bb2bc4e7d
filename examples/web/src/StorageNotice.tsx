import type { StorageStatus } from '@ibid/sdk';
import { useDitto } from '@ibid/sdk/react';
import { useEffect, useState } from 'react';

/** Warns if tasks that are not synced could be lost. */
export function StorageNotice() {
  const { storage } = useDitto();
  const [status, setStatus] = useState<StorageStatus>();
  const [isGranted, setGranted] = useState<boolean>();
  useEffect(() => {
    storage.status().then(setStatus, console.error);
  }, [storage]);

  if (!status || status.isPersistent || isGranted) {
    return null;
  }
  if (status.kind === 'memory') {
    return <p role="alert">This window cannot store data. What is not synced is lost when you close it.</p>;
  }
  return (
    <p aria-live="polite">
      The browser may clear this list when space runs low.{' '}
      {isGranted === false ? (
        'It has declined to keep it.'
      ) : (
        <button type="button" onClick={() => storage.persist().then(setGranted, console.error)}>
          Ask it not to
        </button>
      )}
    </p>
  );
}
