import { useDitto } from '@ibid/sdk/react';
import { useState } from 'react';
import type { JobId } from './database';
import type { Checklists } from './schema.generated';

/** Each edit names its item by id, because somebody else may have reordered the list since the screen showed it. */
const CHANGE = 'UPDATE checklists SET items = array_update(items, :id, :fields) WHERE _id = :job';
const MOVE = 'UPDATE checklists SET items = array_move(items, :id, :before) WHERE _id = :job';
const REMOVE = 'UPDATE checklists SET items = array_delete(items, :id) WHERE _id = :job';
const RESTORE = `UPDATE checklists SET items = array_move(array_append(array_delete(items, :id), :item), :id, :before)
  WHERE _id = :job`;

/** How long a removed item keeps its place, and offers to undo that. */
const UNDO_MS = 10_000;

type Item = NonNullable<Checklists['items']>[number];
type Removal = { item: Item; position: number; before: string | null };
/** An element of `conflicts`. The path of an item's text is `items`, its id, `value` and `text`. */
export type Conflict = { path: string[]; values: { value: unknown }[] };

interface Props {
  job: JobId;
  items: Item[];
  conflicts: Conflict[];
  mayEdit: boolean;
}

export function ChecklistItems({ job, items, conflicts, mayEdit }: Props) {
  const { store } = useDitto();
  const [error, setError] = useState<Error>();
  const [removals, setRemovals] = useState<Removal[]>([]);

  const rows = items.filter(({ _id }) => !removals.some(({ item }) => item._id === _id));
  for (const { item, position } of [...removals].sort((a, b) => a.position - b.position)) {
    rows.splice(position, 0, item);
  }

  async function attempt(action: Promise<unknown>): Promise<boolean> {
    const failure = await action.then(
      () => undefined,
      (thrown: Error) => thrown,
    );
    setError(failure);
    return !failure;
  }

  function write(statement: string, args: { id: string; fields?: Partial<Item>; item?: Item; before?: string | null }) {
    return attempt(store.execute(statement, { job, ...args }));
  }

  function forget(removal: Removal) {
    setRemovals((former) => former.filter((other) => other !== removal));
  }

  async function remove(item: Item, position: number) {
    const removal = { item, position, before: items[items.indexOf(item) + 1]?._id ?? null };
    setRemovals((former) => [...former, removal]);
    setTimeout(forget, (await write(REMOVE, { id: item._id })) ? UNDO_MS : 0, removal);
  }

  async function undo(removal: Removal) {
    const { item, before } = removal;
    if (await write(RESTORE, { id: item._id, item, before })) {
      forget(removal);
    }
  }

  /** A list's element is written only where it changes, so keeping the shown wording takes two writes. */
  function dismiss({ _id: id, text }: Item, other: string) {
    return attempt(
      store.transaction(async (transaction) => {
        await transaction.execute(CHANGE, { job, id, fields: { text: other } });
        await transaction.execute(CHANGE, { job, id, fields: { text } });
      }),
    );
  }

  return (
    <>
      <ol className="checklist">
        {rows.map((item, position) => {
          const { _id: id, text, ok } = item;
          const removal = removals.find((each) => each.item === item);
          const above = items[items.indexOf(item) - 1];
          return removal ? (
            <li key={id} className="removed">
              <button type="button" className="link" onClick={() => undo(removal)}>
                Undo
              </button>
              <span>Removed “{text}”</span>
            </li>
          ) : (
            <li key={id}>
              <label>
                <input
                  type="checkbox"
                  checked={ok === true}
                  disabled={!mayEdit}
                  onChange={() => write(CHANGE, { id, fields: { ok: !ok } })}
                />
                <bdi>{text}</bdi>
              </label>
              {mayEdit && above && (
                <button
                  type="button"
                  className="icon"
                  aria-label={`Move ${text} up`}
                  onClick={() => write(MOVE, { id, before: above._id })}
                >
                  ↑
                </button>
              )}
              {mayEdit && (
                <button
                  type="button"
                  className="remove"
                  aria-label={`Remove ${text}`}
                  onClick={() => remove(item, position)}
                >
                  ×
                </button>
              )}
              {mayEdit &&
                otherWordings(item, conflicts).map((other) => (
                  <p key={other} className="conflict">
                    <span>Also reworded to “{other}”.</span>
                    <button type="button" onClick={() => write(CHANGE, { id, fields: { text: other } })}>
                      Use that
                    </button>
                    <button type="button" onClick={() => dismiss(item, other)}>
                      Dismiss
                    </button>
                  </p>
                ))}
            </li>
          );
        })}
      </ol>
      {error && <p role="alert">{error.message}</p>}
    </>
  );
}

/** If two people reword an item at the same time, all devices show the same text, and keep the other one too. */
function otherWordings({ _id, text }: Item, conflicts: Conflict[]): string[] {
  const { values = [] } = conflicts.find(({ path }) => path[1] === _id && path[3] === 'text') ?? {};
  return [...new Set(values.map(({ value }) => String(value)))].filter((wording) => wording !== text);
}
