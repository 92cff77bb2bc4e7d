import { useDitto, useQuery, useSyncStatus } from '@ibid/sdk/react';
import { type SubmitEvent, useEffect, useRef, useState } from 'react';
import { guardUnload, isFirstClick } from './guards';
import { StorageNotice } from './StorageNotice';
import { describeRefusal, discardWork, emptyHint, statusBadge, UNDELIVERED } from './sync';
import { TaskRow } from './TaskRow';
import {
  addTask,
  dismissLostTitle,
  keepRenamed,
  LOST_TITLES,
  PAGE_SIZE,
  reinsertTask,
  renameTask,
  setDone,
  setRemoved,
  TASKS,
  type Task,
  UNDO_MS,
  withPinned,
} from './tasks';

export function App() {
  const [title, setTitle] = useState('');
  const [search, setSearch] = useState('');
  const [limit, setLimit] = useState(PAGE_SIZE);
  const [edited, setEdited] = useState<Task[]>([]);
  const [removed, setRemovedTasks] = useState<Task[]>([]);
  const [writeError, setWriteError] = useState<Error>();
  const list = useRef<HTMLUListElement>(null);

  const ditto = useDitto();
  const sync = useSyncStatus();
  // One extra row tells whether there are more.
  const tasks = useQuery<Task>(TASKS, { search: search.trim(), limit: limit + 1 }, { keepPreviousData: true });
  const lostTitles = useQuery<Task>(LOST_TITLES);
  const undelivered = useQuery<{ document_id: string }>(UNDELIVERED);
  const undeliveredIds = new Set(undelivered.data.map((row) => row.document_id));
  const badge = statusBadge(sync);
  const error = writeError ?? tasks.error ?? lostTitles.error ?? undelivered.error ?? sync.error;

  useEffect(() => (title.trim() ? guardUnload() : undefined), [title]);

  async function attempt(write: Promise<unknown>): Promise<boolean> {
    try {
      await write;
      setWriteError(undefined);
      return true;
    } catch (failure) {
      setWriteError(failure as Error);
      return false;
    }
  }

  async function add(event: SubmitEvent) {
    event.preventDefault();
    const typed = title.trim();
    setTitle('');
    setSearch('');
    if (typed && !(await attempt(addTask(ditto, typed).finally(guardUnload())))) {
      setTitle((newer) => newer || typed);
    }
  }

  function setEditing(task: Task, isEditing: boolean) {
    setEdited((former) => former.filter(({ _id }) => _id !== task._id).concat(isEditing ? task : []));
  }

  function forgetRemoval(task: Task) {
    setRemovedTasks((former) => former.filter((other) => other !== task));
  }

  async function remove(task: Task) {
    list.current?.focus({ preventScroll: true });
    setEditing(task, false);
    setRemovedTasks((former) => [...former, task]);
    const isRemoved = await attempt(setRemoved(ditto, task._id, true));
    setTimeout(forgetRemoval, isRemoved ? UNDO_MS : 0, task);
  }

  async function undoRemoval(id: string) {
    list.current?.focus({ preventScroll: true });
    if (await attempt(setRemoved(ditto, id, false))) {
      setRemovedTasks((former) => former.filter(({ _id }) => _id !== id));
    }
  }

  return (
    <>
      <header>
        <h1>Tasks</h1>
        {!sync.isLoading && (
          <p role="status" className={`badge ${badge.tone}`}>
            {badge.text}
          </p>
        )}
      </header>
      <form onSubmit={add}>
        <input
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
      {sync.refused.map((work) => (
        <aside key={work._id} className="refused">
          <h2>Not delivered</h2>
          <p>{describeRefusal(work)}</p>
          <button type="button" onClick={(event) => isFirstClick(event) && attempt(discardWork(ditto, work))}>
            Discard
          </button>
        </aside>
      ))}
      {lostTitles.data.map((task) => (
        <aside key={task._id}>
          <p>
            A task was deleted while somebody renamed it to “<bdi>{task.title}</bdi>”.
          </p>
          <div className="actions">
            <button type="button" onClick={() => attempt(reinsertTask(ditto, task))}>
              Restore it
            </button>
            <button
              type="button"
              onClick={(event) => isFirstClick(event) && attempt(dismissLostTitle(ditto, task._id))}
            >
              Dismiss
            </button>
          </div>
        </aside>
      ))}
      <ul ref={list} tabIndex={-1} aria-label="Tasks">
        {withPinned(tasks.data.slice(0, limit), [...edited, ...removed]).map((task) => (
          <TaskRow
            key={task._id}
            task={task}
            isUndelivered={undeliveredIds.has(task._id)}
            isEditing={edited.some(({ _id }) => _id === task._id)}
            isRemoved={removed.some(({ _id }) => _id === task._id)}
            onEditing={(isEditing) => setEditing(task, isEditing)}
            onDone={(done) => attempt(setDone(ditto, task._id, done))}
            onRename={(title) => attempt(renameTask(ditto, task._id, title))}
            onSaved={(title) => attempt(keepRenamed(ditto, task._id, title))}
            onRemove={() => remove(task)}
            onKeep={() => undoRemoval(task._id)}
          />
        ))}
      </ul>
      {tasks.data.length > limit && (
        <button type="button" className="more" onClick={() => setLimit(limit + PAGE_SIZE)}>
          Show more
        </button>
      )}
      {tasks.data.length === 0 && !tasks.isLoading && <p className="hint">{emptyHint(sync, search)}</p>}
      <footer>
        {sync.findings.map((finding) => (
          <details key={finding._id}>
            <summary>{finding.message}</summary>
            <p>{finding.remedy}</p>
            <samp>{finding.detail}</samp>
          </details>
        ))}
        <StorageNotice />
      </footer>
    </>
  );
}
