import { useDitto, useQuery } from '@ibid/sdk/react';
import { Checklist } from './Checklist';
import { Dispatch } from './Dispatch';
import type { Job } from './database';
import { Field, Form } from './Form';
import { NewNote, Notes } from './Notes';
import { findAssignee } from './staff';
import { UnsentText } from './UnsentText';
import { useUnsent } from './unsent';

/** The screen knows no roles. It asks may_write, and so follows each change of the user's rights. */
const JOBS = `SELECT _id, title, assignee, finished,
  may_write('jobs', _id) AS mayDispatch, may_write('notes', {'job': _id}) AS mayNote
  FROM jobs ORDER BY title, _id`;
const OFFICES = "SELECT DISTINCT _id.company FROM staff WHERE may_write('jobs', {'company': _id.company})";

export function Jobs({ user }: { user: string }) {
  const { store } = useDitto();
  const jobs = useQuery<Job & { mayDispatch: boolean; mayNote: boolean }>(JOBS);
  const offices = useQuery<{ company: string }>(OFFICES);
  const staff = useQuery<{ team: string; user: string }>(
    "SELECT _id.team, _id.user FROM staff WHERE role != 'guest'",
  ).data;
  const assignees = [...new Set(staff.flatMap((member) => [member.team, member.user]))].sort();
  const subjects = [
    ...offices.data.map(({ company }) => company),
    ...jobs.data.filter((job) => job.mayNote).map((job) => job._id.id),
  ];
  const isLoading = jobs.isLoading || offices.isLoading;
  const stranded = useUnsent(user).filter(({ subject }) => !isLoading && !subjects.includes(subject));

  async function add(company: string, title: string, name: string) {
    const assignee = await findAssignee(store, company, name);
    const job: Job = { _id: { company, id: crypto.randomUUID() }, title, assignee };
    return store.transaction(async (transaction) => {
      await transaction.execute('INSERT INTO jobs DOCUMENTS (:job)', { job });
      await transaction.execute("INSERT INTO checklists DOCUMENTS ({'_id': :id, 'items': []})", { id: job._id });
    });
  }

  return (
    <>
      <datalist id="assignees">
        {assignees.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      {stranded.map((entry) => (
        <UnsentText
          key={`${entry.subject} ${entry.field}`}
          entry={entry}
          cause="You typed this for a job that you can no longer edit."
        />
      ))}
      {offices.data.map(({ company }) => (
        <details key={company} className="card">
          <summary>New job of {company}</summary>
          <Form
            look="primary"
            label="Add job"
            subject={company}
            onSubmit={({ title, assignee }) => add(company, String(title), String(assignee))}
          >
            <Field name="title" label="Title" />
            <Field name="assignee" label="User or team" list="assignees" />
          </Form>
        </details>
      ))}
      {jobs.error && <p role="alert">{jobs.error.message}</p>}
      {!jobs.isLoading && jobs.data.length === 0 && <p className="hint">This device has no jobs.</p>}
      {jobs.data.map((job) => (
        <article key={job._id.id} className="card">
          <div className="row">
            <h2>{job.title}</h2>
            {job.finished ? <p className="badge">Finished</p> : <p className="badge quiet">For {job.assignee}</p>}
          </div>
          <Checklist job={job._id} />
          <Notes collection="notes" job={job._id}>
            {job.mayNote && <NewNote job={job._id} author={user} />}
          </Notes>
          <Notes collection="inbox" job={job._id} />
          {job.mayDispatch && <Dispatch job={job._id} isFinished={Boolean(job.finished)} />}
        </article>
      ))}
    </>
  );
}
