import { useDitto, useQuery, useUser } from '@ibid/sdk/react';
import { useState } from 'react';
import { ChecklistEditor, isRewording } from './ChecklistEditor';
import { ChecklistItems, type Conflict } from './ChecklistItems';
import type { JobId } from './database';
import { Field, Form } from './Form';
import type { Checklists } from './schema.generated';
import { UnsentText } from './UnsentText';
import { forgetUnsent, useUnsent } from './unsent';

const CHECKLIST = `SELECT _id, items, conflicts(c) AS conflicts, removed_edits(c) AS removedEdits,
  may_write('checklists', _id) AS mayEdit FROM checklists c WHERE _id = :job`;
const APPEND = 'UPDATE checklists SET items = array_append(items, :item) WHERE _id = :job';

type ChecklistRow = Checklists & {
  conflicts?: Conflict[];
  /** What was saved in items that somebody else was removing at the same time. */
  removedEdits?: { edited: { text?: string } }[];
  mayEdit: boolean;
};

export function Checklist({ job }: { job: JobId }) {
  const { store } = useDitto();
  const { userID: user } = useUser();
  const checklist = useQuery<ChecklistRow>(CHECKLIST, { job }).data.at(0);
  const rewordings = useUnsent(user).filter((entry) => entry.subject === job.id && isRewording(entry));
  const [isEditing, setEditing] = useState(false);
  if (!checklist) {
    return null;
  }
  const items = checklist.items ?? [];
  const removedWordings = new Set(checklist.removedEdits?.flatMap(({ edited }) => edited.text ?? []));
  const mayAdd = checklist.mayEdit && !isEditing;

  function append(text: string) {
    return store.execute(APPEND, { job, item: { _id: crypto.randomUUID(), text } });
  }

  return (
    <section>
      <div className="row">
        <h3>Checklist{items.length > 0 && ` · ${items.filter(({ ok }) => ok).length} of ${items.length} done`}</h3>
        {mayAdd && items.length > 0 && (
          <button type="button" className="link" onClick={() => setEditing(true)}>
            Edit items
          </button>
        )}
      </div>
      {isEditing ? (
        <ChecklistEditor checklist={checklist} onClose={() => setEditing(false)} />
      ) : (
        <ChecklistItems job={job} items={items} conflicts={checklist.conflicts ?? []} mayEdit={checklist.mayEdit} />
      )}
      {mayAdd &&
        [...removedWordings].map((text) => (
          <div key={text} className="row">
            <span>A removed item was also reworded to “{text}”.</span>
            <Form label="Add it as an item" onSubmit={() => append(text)} />
          </div>
        ))}
      {mayAdd &&
        rewordings.map((entry) => (
          <UnsentText
            key={entry.field}
            entry={entry}
            cause="This wording was not saved. Its item may have been removed."
          >
            <Form label="Add it as an item" onSubmit={() => append(entry.text).then(() => forgetUnsent(user, entry))} />
          </UnsentText>
        ))}
      {mayAdd && (
        <Form label="Add item" subject={job.id} onSubmit={({ text }) => append(String(text))}>
          <Field name="text" label="New item" />
        </Form>
      )}
    </section>
  );
}
