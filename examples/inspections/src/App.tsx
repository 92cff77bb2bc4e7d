import { useDitto, usePresence, useQuery } from '@ibid/sdk/react';
import { useState } from 'react';
import { signedInUser, signIn, signOut } from './database';
import { Field, Form } from './Form';
import { Jobs } from './Jobs';
import { RefusedWork } from './RefusedWork';

export function App() {
  const ditto = useDitto();
  const [user, setUser] = useState(signedInUser);
  const showUser = () => setUser(signedInUser());

  if (!user) {
    return (
      <>
        <h1>Inspections</h1>
        <Form label="Sign in" onSubmit={({ name }) => signIn(ditto, String(name)).then(showUser)}>
          <Field name="name" label="ann, bob, sam, eve or kim" />
        </Form>
      </>
    );
  }
  return (
    <>
      <header>
        <h1>Jobs of {user}</h1>
        <Connection />
        <Form label="Sign out" onSubmit={() => signOut(ditto).then(showUser)} />
      </header>
      <RefusedWork user={user} />
      <Jobs user={user} />
    </>
  );
}

function Connection() {
  const { sync } = useDitto();
  const isOnline = usePresence().localPeer.isConnectedToDittoServer;
  const waiting = useQuery("SELECT kind FROM system:undelivered WHERE reason = 'waiting'").data.length;
  return (
    <>
      <span role="status" className="hint">
        {isOnline ? 'Online' : 'Offline'}
        {waiting > 0 && ` · ${waiting} not synced`}
      </span>
      <label>
        <input
          type="checkbox"
          defaultChecked
          onChange={({ target }) => (target.checked ? sync.start() : sync.stop())}
        />{' '}
        Sync
      </label>
    </>
  );
}
