import type { AttachmentToken } from '@ibid/sdk';
import { useDitto, useQuery } from '@ibid/sdk/react';
import { type ReactNode, useEffect, useState } from 'react';
import type { JobId, Note } from './database';
import { Field, Form } from './Form';
import type { Checklists, InboxEditsElement } from './schema.generated';

interface Props {
  collection: 'notes' | 'inbox';
  job: JobId;
  /** The form for a new note, if the user may write one. */
  children?: ReactNode;
}

export function Notes({ collection, job, children }: Props) {
  const notes = useQuery<Note>(`SELECT * FROM ${collection} WHERE _id.job = :job ORDER BY written, _id`, { job }).data;
  if (notes.length === 0 && !children) {
    return null;
  }
  return (
    <section className={collection}>
      <h3>{collection === 'inbox' ? 'Sent to the office' : 'Notes'}</h3>
      {notes.map((note) => (
        <NoteView key={note._id.id} note={note} />
      ))}
      {children}
    </section>
  );
}

export function NoteView({ note }: { note: Note }) {
  return (
    <p className="note">
      <b>{note.author}:</b> <bdi>{note.text}</bdi>
      {note.edits && <Edits job={note._id.job} edits={note.edits} />}
      {note.photo && <Photo token={note.photo} />}
    </p>
  );
}

/** A tick has only its item's id. The text comes from the checklist, if the user may read that. */
function Edits({ job, edits }: { job: JobId; edits: InboxEditsElement[] }) {
  const items = useQuery<Checklists>('SELECT * FROM checklists WHERE _id = :job', { job }).data.at(0)?.items;
  return edits.map(({ _id: id, text, ok, moved, removed }) => (
    <bdi key={id} className="edit">
      {text ?? items?.find((item) => item._id === id)?.text ?? 'an item'}
      {typeof ok === 'boolean' && (ok ? ' (ticked)' : ' (unticked)')}
      {moved && ' (moved)'}
      {removed && ' (removed)'}
    </bdi>
  ));
}

export function NewNote({ job, author }: { job: JobId; author: string }) {
  const { store } = useDitto();

  async function add(text: string, file: File | undefined) {
    const photo = file && (await store.newAttachment(await requirePicture(file), { name: file.name }));
    const note = { _id: { job, id: crypto.randomUUID() }, author, text, written: Date.now(), ...(photo && { photo }) };
    await store.execute('INSERT INTO notes DOCUMENTS (:note)', { note }).finally(() => photo?.close());
  }

  return (
    <Form
      label="Add note"
      subject={job.id}
      onSubmit={({ text, photo }) => add(String(text), photo instanceof File ? photo : undefined)}
    >
      <Field name="text" label="New note" />
      <input type="file" name="photo" accept="image/*" aria-label="Photo" />
    </Form>
  );
}

/** A file's type comes from its name, so only decoding tells a picture from anything else. */
async function requirePicture(file: File): Promise<File> {
  const picture = await createImageBitmap(file).catch((cause) => {
    throw new Error(`${file.name} is not a photo that this browser can show.`, { cause });
  });
  picture.close();
  return file;
}

function Photo({ token }: { token: AttachmentToken }) {
  const { store } = useDitto();
  const [url, setUrl] = useState<string>();

  useEffect(() => {
    const fetcher = store.fetchAttachment(token, async (event) => {
      if (event.type === 'Completed') {
        const data = await event.attachment.data().finally(() => event.attachment.close());
        setUrl(URL.createObjectURL(new Blob([new Uint8Array(data)])));
      }
    });
    return () => fetcher.stop();
  }, [store, token]);
  useEffect(() => (url ? () => URL.revokeObjectURL(url) : undefined), [url]);

  return url ? (
    <img src={url} alt={token.metadata?.name} />
  ) : (
    <span className="muted"> The photo has not arrived.</span>
  );
}
