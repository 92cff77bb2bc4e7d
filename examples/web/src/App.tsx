import type { DQLQueryArguments } from '@ibid/sdk';
import { useDitto, useQuery } from '@ibid/sdk/react';
import { useRef, useState } from 'react';
import type { Task } from './database';
import { StorageNotice } from './StorageNotice';
import { EmptyList, SyncProblems, SyncStatus, useSyncState } from './SyncStatus';
import { TaskRow } from './TaskRow';

/** The star lets the last word be unfinished. */
const TASKS = `SELECT _id, title, done, siblings(title) AS titles FROM tasks
  WHERE deleted = false AND (:search = '' OR MATCH(title, PLAIN_QUERY(:search))) ORDER BY createdAt, _id`;

export function App() {
  const ditto = useDitto();
  const sync = useSyncState();
  const [search, setSearch] = useState('');
  const tasks = useQuery<Task>(TASKS, { search: search.trim() });
  // The rows of the previous keystroke stay until the new ones have arrived.
  const [shown, setShown] = useState<{ rows: readonly Task[]; search: string }>();
  if (!tasks.isLoading && shown?.rows !== tasks.data) {
    setShown({ rows: tasks.data, search: search.trim() });
  }
  const undelivered = useQuery<{ document_id: string; reason: string }>(
    "SELECT document_id, reason FROM system:undelivered WHERE `collection` = 'tasks'",
  );
  const [title, setTitle] = useState('');
  const [writeError, setWriteError] = useState<Error>();
  const input = useRef<HTMLInputElement>(null);

  async function write(statement: string, args: DQLQueryArguments): Promise<boolean> {
    try {
      await ditto.store.execute(statement, args);
      setWriteError(undefined);
      return true;
    } catch (error) {
      setWriteError(error as Error);
      return false;
    }
  }

  async function add() {
    const task = { title: title.trim(), done: false, deleted: false, createdAt: Date.now() };
    setTitle('');
    setSearch('');
    if (task.title && !(await write('INSERT INTO tasks DOCUMENTS (:task)', { task }))) {
      setTitle((typed) => typed || task.title);
    }
  }

  /** A flag keeps the task removed even if somebody else ticks it off at the same time. */
  function remove(id: string) {
    input.current?.focus();
    write('UPDATE tasks SET deleted = true WHERE _id = :id', { id });
  }

  const reasons = new Map(undelivered.data.map((row) => [row.document_id, row.reason]));
  const error = writeError ?? tasks.error ?? undelivered.error;
  return (
    <>
      <header>
        <h1>Tasks</h1>
        {!undelivered.isLoading && <SyncStatus sync={sync} undelivered={reasons.size} />}
      </header>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          add();
        }}
      >
        <input
          ref={input}
          dir="auto"
          aria-label="New task"
          placeholder="What needs doing?"
          value={title}
          onChange={(event) => setTitle(event.target.value)}
        />
        <button type="submit">Add</button>
      </form>
      <input
        type="search"
        dir="auto"
        aria-label="Search tasks"
        placeholder="Search"
        value={search}
        onChange={(event) => setSearch(event.target.value)}
      />
      {error && <p role="alert">{error.message}</p>}
      <ul aria-label="Tasks">
        {shown?.rows.map((task) => (
          <TaskRow
            key={task._id}
            task={task}
            undelivered={reasons.get(task._id)}
            onDone={(done) => write('UPDATE tasks SET done = :done WHERE _id = :id', { done, id: task._id })}
            onRename={(title) => write('UPDATE tasks SET title = :title WHERE _id = :id', { title, id: task._id })}
            onRemove={() => remove(task._id)}
          />
        ))}
      </ul>
      {shown?.rows.length === 0 &&
        (shown.search ? <p className="hint">No task matches.</p> : <EmptyList sync={sync} />)}
      <footer>
        <SyncProblems sync={sync} />
        <StorageNotice />
      </footer>
    </>
  );
}
