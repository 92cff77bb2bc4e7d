import { useDitto, useQuery } from '@ibid/sdk/react';
import { ChecklistEditor } from './ChecklistEditor';
import type { JobId } from './database';
import { Field, Form } from './Form';
import type { Checklists } from './schema.generated';

const CHECKLIST = "SELECT _id, items, may_write('checklists', _id) AS mayEdit FROM checklists WHERE _id = :job";

/** Each edit names its item by id, because somebody else may have reordered the list since the screen showed it. */
const APPEND = 'UPDATE checklists SET items = array_append(items, :item) WHERE _id = :job';
const TICK = "UPDATE checklists SET items = array_update(items, :id, {'ok': :ok}) WHERE _id = :job";
const MOVE = 'UPDATE checklists SET items = array_move(items, :id, :before) WHERE _id = :job';
const REMOVE = 'UPDATE checklists SET items = array_delete(items, :id) WHERE _id = :job';

export function Checklist({ job }: { job: JobId }) {
  const { store } = useDitto();
  const checklist = useQuery<Checklists & { mayEdit: boolean }>(CHECKLIST, { job }).data.at(0);
  const items = checklist?.items ?? [];

  function append(text: string) {
    return store.execute(APPEND, { job, item: { _id: crypto.randomUUID(), text } });
  }

  return (
    <>
      <ol>
        {items.map(({ _id: id, text, ok }, index) => (
          <li key={id}>
            <bdi>{ok ? `✓ ${text}` : text}</bdi>
            {checklist?.mayEdit && (
              <>
                {index > 0 && (
                  <Form label="Up" onSubmit={() => store.execute(MOVE, { job, id, before: items[index - 1]._id })} />
                )}
                <Form label={ok ? 'Untick' : 'Tick'} onSubmit={() => store.execute(TICK, { job, id, ok: !ok })} />
                <Form label="Remove" onSubmit={() => store.execute(REMOVE, { job, id })} />
              </>
            )}
          </li>
        ))}
      </ol>
      {checklist?.mayEdit && (
        <Form label="Add item" onSubmit={({ text }) => append(String(text))}>
          <Field name="text" label="What to check" />
        </Form>
      )}
      {checklist?.mayEdit && <ChecklistEditor checklist={{ _id: job, items }} />}
    </>
  );
}
