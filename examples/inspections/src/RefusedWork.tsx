import { useDitto, useQuery } from '@ibid/sdk/react';
import type { JobId, Note } from './database';
import { Form } from './Form';
import { NoteView } from './Notes';
import type { InboxEditsElement } from './schema.generated';

/** All of the user's work that a connection alone will not deliver. A forbidden photo is shown with its note. */
const REFUSED = `SELECT _id, collection, document_id, kind, reason, fields, removed,
    serialize_json({'id': document_id, 'written': fields, 'removed': removed}) AS json,
    may_write('inbox', {'job': coalesce(document_id.job, document_id)}) AS maySend
  FROM system:undelivered u
  WHERE user_id = :user AND reason != 'waiting' AND (kind != 'content' OR NOT EXISTS (
    SELECT 1 FROM system:undelivered n WHERE n.kind = 'change' AND n.document_id = u.document_id AND n.reason = u.reason))
  ORDER BY collection DESC, document_id`;
const DISCARD = 'DELETE FROM system:undelivered WHERE _id = :row';

/** In `fields`, a list is a map from each element's id to what the server lacks of it. Only a new element has `at`. */
type WrittenItems = Record<string, { value?: { text?: string; ok?: boolean }; at?: unknown; moved?: unknown }>;

type Refused = { _id: string; kind: string; reason: string; json: string; maySend: boolean } & (
  | { collection: 'notes'; document_id: Note['_id']; fields?: Omit<Note, '_id'> }
  | { collection: 'checklists'; document_id: JobId; fields?: { items?: WrittenItems }; removed?: string[][] }
  | { collection: 'jobs' | 'shares' | 'inbox' }
);

/** Shows every refused row. Notes and checklist edits can move into the inbox, which all staff may write. */
export function RefusedWork({ user }: { user: string }) {
  const { store } = useDitto();
  const refused = useQuery<Refused>(REFUSED, { user });

  function sendToOffice(row: Refused, note: Note) {
    return store.transaction(async (transaction) => {
      await transaction.execute('INSERT INTO inbox DOCUMENTS (:note)', { note });
      await transaction.execute(DISCARD, { row: row._id });
    });
  }

  if (refused.error) {
    return <p role="alert">{refused.error.message}</p>;
  }
  return refused.data.map((row) => {
    const note = asNote(row, user);
    return (
      <aside key={row._id} className="refused">
        <h3>Not delivered to {row.collection}</h3>
        <p className="muted">
          {row.reason === 'permissionDenied' ? `Your access ended before this ${row.kind} arrived.` : row.reason}
        </p>
        {note ? (
          <NoteView note={note} />
        ) : (
          <details>
            <summary>Your change</summary>
            <p>
              <code>{row.json}</code>
            </p>
          </details>
        )}
        <div className="actions">
          {note && row.maySend && (
            <Form label="Send to the office" look="primary" onSubmit={() => sendToOffice(row, note)} />
          )}
          <Form label="Discard" onSubmit={() => store.execute(DISCARD, { row: row._id })} />
        </div>
      </aside>
    );
  });
}

function asNote(row: Refused, author: string): Note | undefined {
  if (row.kind === 'change' && row.collection === 'notes' && row.fields) {
    return { ...row.fields, _id: row.document_id };
  }
  if (row.kind === 'change' && row.collection === 'checklists') {
    const edits = editsOf(row.fields?.items ?? {}, row.removed ?? []);
    const _id = { job: row.document_id, id: crypto.randomUUID() };
    return { _id, author, text: 'I have edited the checklist.', written: Date.now(), edits };
  }
  return undefined;
}

function editsOf(written: WrittenItems, removedPaths: string[][]): InboxEditsElement[] {
  const changes = Object.entries(written).map(([_id, { value, at, moved }]) => ({
    ...value,
    _id,
    ...(moved !== undefined && at === undefined && { moved: true }),
  }));
  const removals = removedPaths.flatMap(([list, _id, part]) =>
    list === 'items' && _id !== undefined && part === 'at' ? [{ _id, removed: true }] : [],
  );
  return [...changes, ...removals];
}
