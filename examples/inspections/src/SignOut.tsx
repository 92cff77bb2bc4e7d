import { useDitto } from '@ibid/sdk/react';
import { useState } from 'react';
import { Form } from './Form';
import { countWaiting } from './SyncStatus';

/** Only its author's login delivers work, so signing out with undelivered work takes a second step. */
export function SignOut() {
  const ditto = useDitto();
  const [isAsking, setAsking] = useState(false);

  if (!isAsking) {
    const ask = async () => ((await countWaiting(ditto)) > 0 ? setAsking(true) : ditto.auth.logout());
    return <Form label="Sign out" look="link" onSubmit={ask} />;
  }
  return (
    <div role="alert">
      <p>Some of your work is not synced. It stays on this device until you sign in here again.</p>
      <div className="actions">
        <Form label="Stay signed in" look="primary" onSubmit={async () => setAsking(false)} />
        <Form label="Sign out anyway" onSubmit={() => ditto.auth.logout()} />
      </div>
    </div>
  );
}
