import type { Ditto } from '@ibid/react-native';
import type { Tasks } from './schema.generated';

export const TASKS = 'SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt DESC, _id';

export function addTask(ditto: Ditto, title: string) {
  const task = { title, done: false, deleted: false, createdAt: Date.now() } satisfies Omit<Tasks, '_id'>;
  return ditto.store.execute('INSERT INTO tasks DOCUMENTS (:task)', { task });
}

export function setDone(ditto: Ditto, id: string, done: boolean) {
  return ditto.store.execute('UPDATE tasks SET done = :done WHERE _id = :id', { id, done });
}

export function removeTask(ditto: Ditto, id: string) {
  return ditto.store.execute('UPDATE tasks SET deleted = true WHERE _id = :id', { id });
}
