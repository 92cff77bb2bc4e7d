import { useDraft, useUser } from '@ibid/sdk/react';
import { useEffect, useState } from 'react';
import { Field, Form } from './Form';
import type { Checklists } from './schema.generated';
import { forgetUnsent, keepUnsent, readUnsent, type Unsent } from './unsent';

const fieldOf = (itemId: unknown) => `Rewording: ${itemId}`;
export const isRewording = ({ field }: Unsent) => field.startsWith(fieldOf(''));

/** Rewords all items at once. The draft saves only what the user has changed, so others' ticks and new items stay. */
export function ChecklistEditor({ checklist, onClose }: { checklist: Checklists; onClose(): void }) {
  const { userID: user } = useUser();
  const draft = useDraft<Checklists>('checklists', checklist._id, { initial: checklist, autoSave: false });
  const subject = checklist._id.id;
  const [reworded, setReworded] = useState<string[]>([]);
  const [isFinishing, setFinishing] = useState(false);

  useEffect(() => {
    if (isFinishing && !draft.isDirty) {
      // The rewording of an item that was removed meanwhile stays unsent, and the checklist offers it.
      const unapplied = draft.unapplied.map(({ path }) => fieldOf(path[1]));
      for (const entry of readUnsent(user, subject)) {
        if (reworded.includes(entry.field) && !unapplied.includes(entry.field)) {
          forgetUnsent(user, entry);
        }
      }
      onClose();
    }
  });

  function reword(id: string, text: string) {
    setFinishing(false);
    setReworded((former) => [...new Set(former).add(fieldOf(id))]);
    keepUnsent(user, { subject, field: fieldOf(id), text });
    draft.edit((copy) => {
      copy.items = copy.items?.map((item) => (item._id === id ? { ...item, text } : item));
    });
  }

  async function finish(end: () => unknown) {
    setFinishing(true);
    await end();
  }

  return (
    <div className="editor">
      <Form label="Save items" look="primary" onSubmit={() => finish(draft.save)}>
        {draft.data?.items?.map(({ _id: id, text }, index) => (
          <Field
            key={id}
            label={`Item ${index + 1}`}
            value={text}
            onChange={({ target }) => reword(id, target.value)}
          />
        ))}
      </Form>
      <Form label="Cancel" look="link" onSubmit={() => finish(draft.discard)} />
      {draft.error && <p role="alert">{draft.error.message}</p>}
    </div>
  );
}
