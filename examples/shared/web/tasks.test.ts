import type { Ditto } from '@ibid/sdk';
import { syncedPair, temporaryDatabase } from '@ibid/sdk/vitest';
import { expect, test } from 'vitest';
import schema from '../schema.dql?raw';
import {
  addTask,
  isAlsoRemoved,
  keepRenamed,
  PAGE_SIZE,
  renameTask,
  setDone,
  setRemoved,
  TASKS,
  type Task,
} from './tasks';

async function list(ditto: Ditto): Promise<Task[]> {
  const { items } = await ditto.store.execute<Task>(TASKS, { search: '', limit: PAGE_SIZE });
  return items.map(({ value }) => value);
}

test('the schema rejects an empty title', async () => {
  const ditto = await temporaryDatabase({ schema });

  await expect(addTask(ditto, '')).rejects.toThrow('title');
});

test('a rename on one device merges with a tick on another', async () => {
  const pair = await syncedPair({ schema, subscriptions: ['SELECT * FROM tasks'] });
  await addTask(pair.first, 'Tea');
  await pair.awaitSync();
  const [{ _id }] = await list(pair.second);

  await pair.disconnect();
  await renameTask(pair.first, _id, 'Green tea');
  await setDone(pair.second, _id, true);
  await pair.reconnect();
  await pair.awaitSync();

  expect(await list(pair.first)).toMatchObject([{ title: 'Green tea', done: true }]);
  expect(await list(pair.second)).toMatchObject([{ title: 'Green tea', done: true }]);
});

test('a task that one device renames while another removes it stays in the list', async () => {
  const pair = await syncedPair({ schema, subscriptions: ['SELECT * FROM tasks'] });
  await pair.first.store.execute("INSERT INTO tasks DOCUMENTS ({'_id': 'tea', 'title': 'Tea'})");
  await pair.awaitSync();
  expect(await list(pair.second)).toMatchObject([{ title: 'Tea' }]);

  await pair.disconnect();
  await renameTask(pair.first, 'tea', 'Green tea');
  await keepRenamed(pair.first, 'tea', 'Green tea');
  await setRemoved(pair.second, 'tea', true);
  await pair.reconnect();
  await pair.awaitSync();

  const [task] = await list(pair.first);
  expect([task.title, isAlsoRemoved(task)]).toEqual(['Green tea', true]);
});
