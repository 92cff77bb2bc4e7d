import { useDitto, useQuery } from '@ibid/sdk/react';
import type { JobId } from './database';
import { Field, Form } from './Form';
import { findAssignee } from './staff';

/** The set "lately" reads previous and reassigned, so the former assignee can still deliver offline work. */
const REASSIGN = `UPDATE jobs SET previous = assignee, reassigned = clock(), assignee = :assignee
  WHERE _id = :job AND assignee != :assignee`;
const FINISH = 'UPDATE jobs SET finished = clock() WHERE _id = :job';
const REOPEN = 'UPDATE jobs UNSET finished WHERE _id = :job';
const SHARE = "INSERT INTO shares DOCUMENTS ({'_id': {'job': :job, 'guest': :guest}}) ON ID CONFLICT DO NOTHING";
const END_SHARE = "DELETE FROM shares WHERE _id = {'job': :job, 'guest': :guest}";
const SHARES = `SELECT s._id.guest,
  EXISTS (SELECT 1 FROM staff p WHERE p._id.user = s._id.guest AND p._id.company = s._id.job.company) AS isListed
  FROM shares s WHERE s._id.job = :job`;

/** Changes who has a job. These writes are all that it takes: the server derives the rights from them. */
export function Dispatch({ job, isFinished }: { job: JobId; isFinished: boolean }) {
  const { store } = useDitto();
  const shares = useQuery<{ guest: string; isListed: boolean }>(SHARES, { job }).data;

  async function reassign(name: string) {
    return store.execute(REASSIGN, { job, assignee: await findAssignee(store, job.company, name) });
  }

  return (
    <details>
      <summary>Assign, share or finish</summary>
      <Form label="Re-assign" subject={job.id} onSubmit={({ assignee }) => reassign(String(assignee))}>
        <Field name="assignee" label="User or team" list="assignees" />
      </Form>
      <Form
        label="Share"
        subject={job.id}
        onSubmit={({ guest }) => store.execute(SHARE, { job, guest: String(guest) })}
      >
        <Field name="guest" label="Customer" />
      </Form>
      {shares.map(({ guest, isListed }) => (
        <Form key={guest} label="End share" look="link" onSubmit={() => store.execute(END_SHARE, { job, guest })}>
          <span>
            {isListed ? `${guest} can read this job.` : `${guest} has no access: ${job.company} lists no such user.`}
          </span>
        </Form>
      ))}
      <Form
        label={isFinished ? 'Reopen' : 'Finish'}
        look="primary"
        onSubmit={() => store.execute(isFinished ? REOPEN : FINISH, { job })}
      />
    </details>
  );
}
