import { useDitto, useQuery } from '@ibid/sdk/react';
import type { Note } from './database';
import { Form } from './Form';
import { NoteView } from './Notes';

const REFUSED = `SELECT document_id AS id, fields FROM system:undelivered
  WHERE collection = 'notes' AND kind = 'change' AND reason = 'permissionDenied' AND fields IS NOT MISSING`;

type Refused = { id: Note['_id']; fields: Omit<Note, '_id'> };

/** Shows the notes that the user may no longer deliver, and moves them into a collection that all staff may write. */
export function RefusedNotes() {
  const { store } = useDitto();

  function sendToOffice({ id, fields }: Refused) {
    return store.transaction(async (transaction) => {
      await transaction.execute('INSERT INTO inbox DOCUMENTS (:note)', { note: { ...fields, _id: id } });
      await transaction.execute("DELETE FROM system:undelivered WHERE collection = 'notes' AND document_id = :id", {
        id,
      });
    });
  }

  return useQuery<Refused>(REFUSED).data.map((refused) => (
    <aside key={refused.id.id}>
      <h3>The job was re-assigned before this note arrived</h3>
      <NoteView note={refused.fields} />
      <Form label="Send to the office" onSubmit={() => sendToOffice(refused)} />
    </aside>
  ));
}
