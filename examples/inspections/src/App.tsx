import { useDitto, useUser } from '@ibid/sdk/react';
import { Fragment } from 'react';
import { signIn } from './database';
import { Form } from './Form';
import icon from './icon.svg';
import { Jobs } from './Jobs';
import { RefusedWork } from './RefusedWork';
import { SignOut } from './SignOut';
import { SyncBadge, SyncProblems, SyncSwitch } from './SyncStatus';

export function App() {
  const ditto = useDitto();
  const { userID: user } = useUser();

  if (!user) {
    return (
      <div className="welcome">
        <img src={icon} alt="" width={56} height={56} />
        <h1>Inspections</h1>
        <p>Jobs, checklists and photos for your team, with or without a network.</p>
        <div className="card">
          <Form label="Sign in" look="primary" onSubmit={({ name }) => signIn(ditto, String(name))}>
            <label className="field">
              User name
              <input name="name" autoComplete="username" autoCapitalize="none" required />
            </label>
          </Form>
        </div>
        <p className="muted">
          Try the dispatchers <b>ann</b> and <b>eve</b>, the inspectors <b>bob</b> and <b>sam</b>, or the customer{' '}
          <b>kim</b>.
        </p>
      </div>
    );
  }
  return (
    <Fragment key={user}>
      <header>
        <h1>Jobs of {user}</h1>
        <SyncBadge />
      </header>
      <div className="row toolbar">
        <SyncSwitch />
        <SignOut />
      </div>
      <RefusedWork user={user} />
      <Jobs user={user} />
      <SyncProblems />
    </Fragment>
  );
}
