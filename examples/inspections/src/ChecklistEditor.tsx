import { useDitto } from '@ibid/sdk/react';
import { useState } from 'react';
import { Field, Form } from './Form';
import type { Checklists } from './schema.generated';

/** Writes only what the user has changed, so the ticks and items that arrive while the form is open stay. */
const SAVE = 'UPDATE checklists APPLY CHANGES FROM :read TO :edited WHERE _id = :id';

/** A form that rewords all items at once. */
export function ChecklistEditor({ checklist }: { checklist: Checklists }) {
  const { store } = useDitto();
  // The checklist as it was when the form opened. It must not follow the live query.
  const [read, setRead] = useState<Checklists>();

  if (!read) {
    return checklist.items?.length ? <Form label="Edit items" onSubmit={async () => setRead(checklist)} /> : null;
  }

  const save = async (texts: Record<string, FormDataEntryValue>) => {
    const edited = { ...read, items: read.items?.map((item) => ({ ...item, text: String(texts[item._id]) })) };
    await store.execute(SAVE, { read, edited, id: read._id });
    // A repeated save counts twice, so a form that stays open calls setRead(edited) instead.
    setRead(undefined);
  };

  return (
    <Form label="Save items" onSubmit={save}>
      {read.items?.map(({ _id: id, text }, index) => (
        <Field key={id} name={id} label={`Item ${index + 1}`} defaultValue={text} />
      ))}
      <button type="button" onClick={() => setRead(undefined)}>
        Cancel
      </button>
    </Form>
  );
}
