import { useDitto, useQuery } from '@ibid/sdk/react';
import type { JobId } from './database';
import { Field, Form } from './Form';

/** The set "lately" reads previous and reassigned, so the former assignee can still deliver offline work. */
const REASSIGN = `UPDATE jobs SET previous = assignee, reassigned = clock(), assignee = :assignee
  WHERE _id = :job AND assignee != :assignee`;
const SHARE = "INSERT INTO shares DOCUMENTS ({'_id': {'job': :job, 'guest': :guest}}) ON ID CONFLICT DO NOTHING";
const END_SHARE = "DELETE FROM shares WHERE _id = {'job': :job, 'guest': :guest}";

/** Changes who has a job. These writes are all that it takes: the server derives the rights from them. */
export function Dispatch({ job }: { job: JobId }) {
  const { store } = useDitto();
  const shares = useQuery<{ guest: string }>('SELECT _id.guest FROM shares WHERE _id.job = :job', { job }).data;
  return (
    <footer>
      <Form label="Re-assign" onSubmit={({ assignee }) => store.execute(REASSIGN, { job, assignee: String(assignee) })}>
        <Field name="assignee" label="User or team" list="assignees" />
      </Form>
      <Form label="Share" onSubmit={({ guest }) => store.execute(SHARE, { job, guest: String(guest) })}>
        <Field name="guest" label="Customer" />
      </Form>
      {shares.map(({ guest }) => (
        <Form key={guest} label="End share" onSubmit={() => store.execute(END_SHARE, { job, guest })}>
          <span>{guest} can read this job.</span>
        </Form>
      ))}
    </footer>
  );
}
