import type { Ditto } from '@ibid/sdk';
import { useQuery, useSyncStatus, useUser } from '@ibid/sdk/react';
import { useSyncSwitch } from './database';

/** People share a device, and the status's own count includes the work of its earlier users. */
const WAITING = "SELECT COUNT(*) AS total FROM system:undelivered WHERE reason = 'waiting' AND user_id = :user";

const CONNECTIONS = {
  online: { text: 'Online', tone: '' },
  connecting: { text: 'Connecting', tone: 'quiet' },
  offline: { text: 'Offline', tone: 'pending' },
  loginRejected: { text: 'Login rejected', tone: 'refused' },
};

export async function countWaiting({ auth, store }: Ditto): Promise<number> {
  return (await store.execute<{ total: number }>(WAITING, { user: auth.userID })).items[0].value.total;
}

export function SyncBadge() {
  const { connection, refused } = useSyncStatus();
  const { userID: user } = useUser();
  const waiting = useQuery<{ total: number }>(WAITING, { user }).data.at(0)?.total ?? 0;
  const { text, tone } = CONNECTIONS[connection];
  return (
    <p role="status" className={`badge ${refused.length > 0 ? 'refused' : tone}`}>
      {text}
      {waiting > 0 && ` · ${waiting} not synced`}
      {refused.length > 0 && ' · work refused'}
    </p>
  );
}

export function SyncSwitch() {
  const [isOn, setOn] = useSyncSwitch();
  return (
    <label className="actions">
      <input type="checkbox" role="switch" checked={isOn} aria-checked={isOn} onChange={() => setOn(!isOn)} />
      Sync
    </label>
  );
}

/** The database's own explanations. Their remedies are for developers, and undelivered work may be that of other users. */
export function SyncProblems() {
  const { findings: all, error } = useSyncStatus();
  const findings = all.filter(({ cause }) => cause !== 'undelivered_work');
  return (
    <footer>
      {error && <p role="alert">{error.message}</p>}
      {findings.length > 0 && (
        <details>
          <summary>Sync details</summary>
          {findings.map(({ _id, message }) => (
            <p key={_id}>{message}</p>
          ))}
        </details>
      )}
    </footer>
  );
}
