import type { Ditto } from '@ibid/sdk';
import type { Tasks } from './schema.generated';

export const PAGE_SIZE = 50;

/** How long a removed task keeps its place, and offers to undo that. */
export const UNDO_MS = 10_000;

/** A task stays in the list if somebody has kept it while another user removed it. */
export const TASKS = `SELECT _id, title, done, createdAt, siblings(title) AS titles, siblings(deleted) AS flags FROM tasks
  WHERE (coalesce(deleted, false) = false OR ANY flag IN siblings(deleted) SATISFIES flag.value = false END)
    AND (:search = '' OR MATCH(title, PLAIN_QUERY(:search)))
  ORDER BY createdAt DESC, _id LIMIT :limit`;

/** The titles that users gave to tasks while somebody ran a DELETE of them. Other queries hide these remains. */
export const LOST_TITLES = '/*+ {"#husks": true} */ SELECT _id, title FROM tasks WHERE title IS NOT MISSING';

/** A row of TASKS. */
export type Task = Pick<Tasks, '_id' | 'title' | 'done' | 'createdAt'> & {
  titles?: { value: string }[];
  flags?: { value: boolean | null }[];
};

/** A task keeps its place while the user edits it or can undo its removal, even if the query no longer selects it. */
export function withPinned(rows: Task[], pinned: Task[]): Task[] {
  const missing = pinned.filter((task) => !rows.some((row) => row._id === task._id));
  const timeOf = (task: Task) => Number(task.createdAt ?? Number.MAX_VALUE);
  return [...rows, ...missing].sort((a, b) => timeOf(b) - timeOf(a) || (a._id < b._id ? -1 : 1));
}

/** If two people rename a task at the same time, all devices show the same title, and keep the other one too. */
export function otherTitles(task: Task): string[] {
  return [...new Set(task.titles?.map(({ value }) => value))].filter((title) => title !== task.title);
}

/** Whether somebody has removed the task while another user renamed it. */
export function isAlsoRemoved(task: Task): boolean {
  return task.flags?.some(({ value }) => value) ?? false;
}

export function addTask(ditto: Ditto, title: string) {
  const task = { title, done: false, deleted: false, createdAt: Date.now() } satisfies Omit<Tasks, '_id'>;
  return ditto.store.execute('INSERT INTO tasks DOCUMENTS (:task)', { task });
}

export function setDone(ditto: Ditto, id: string, done: boolean) {
  return ditto.store.execute('UPDATE tasks SET done = :done WHERE _id = :id', { id, done });
}

export function renameTask(ditto: Ditto, id: string, title: string) {
  return ditto.store.execute('UPDATE tasks SET title = :title WHERE _id = :id', { id, title });
}

/** Follows a save of the title. It undoes a removal that has arrived, and stays beside one that arrives later. */
export function keepRenamed(ditto: Ditto, id: string, title: string) {
  return ditto.store.execute('UPDATE tasks SET deleted = false WHERE _id = :id AND title = :title', { id, title });
}

export function setRemoved(ditto: Ditto, id: string, deleted: boolean) {
  return ditto.store.execute('UPDATE tasks SET deleted = :deleted WHERE _id = :id', { id, deleted });
}

/** Brings a task back after a DELETE. */
export function reinsertTask(ditto: Ditto, { _id, title, done, createdAt }: Task) {
  const task: Tasks = { _id, title, done: done ?? false, deleted: false, createdAt: createdAt ?? Date.now() };
  return ditto.store.execute('INSERT INTO tasks DOCUMENTS (:task) ON ID CONFLICT DO UPDATE', { task });
}

/** A task that somebody has restored meanwhile has a time of creation, and stays. */
export function dismissLostTitle(ditto: Ditto, id: string) {
  return ditto.store.execute('DELETE FROM tasks WHERE _id = :id AND createdAt IS MISSING', { id });
}
