import { usePresence, useQuery } from '@ibid/sdk/react';

export function SyncStatus({ undelivered }: { undelivered: number }) {
  const isOnline = usePresence().localPeer.isConnectedToDittoServer;
  const rejections = useQuery("SELECT _id FROM system:sync_diagnosis WHERE cause = 'login_rejected'");
  const obstacle = rejections.data.length > 0 ? 'Login rejected' : 'Offline';
  return (
    <p role="status" className={isOnline && undelivered === 0 ? 'badge' : 'badge pending'}>
      {isOnline ? 'Online' : obstacle}
      {undelivered > 0 && ` · ${undelivered} not synced`}
    </p>
  );
}

/** The database's own explanation of why it does not sync. */
export function SyncProblems() {
  const { data } = useQuery<{ _id: string; message: string; remedy: string }>(
    "SELECT _id, message, remedy FROM system:sync_diagnosis WHERE cause != 'connecting'",
  );
  if (data.length === 0) {
    return null;
  }
  return (
    <details>
      <summary>Why does it not sync?</summary>
      {data.map((finding) => (
        <p key={finding._id}>
          {finding.message} {finding.remedy}
        </p>
      ))}
    </details>
  );
}
