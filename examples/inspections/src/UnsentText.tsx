import { useUser } from '@ibid/sdk/react';
import type { ReactNode } from 'react';
import { Form } from './Form';
import { forgetUnsent, type Unsent } from './unsent';

interface Props {
  entry: Unsent;
  /** Why no form shows the text. */
  cause: string;
  /** A form that saves the text elsewhere. */
  children?: ReactNode;
}

export function UnsentText({ entry, cause, children }: Props) {
  const { userID: user } = useUser();
  return (
    <aside className="unsent">
      <p className="muted">{cause}</p>
      <p>
        <bdi>{entry.text}</bdi>
      </p>
      <div className="actions">
        {children}
        <Form label="Discard the text" onSubmit={async () => forgetUnsent(user, entry)} />
      </div>
    </aside>
  );
}
