import type { Task } from './database';

interface Props {
  task: Task;
  /** Why the server lacks the latest change, if it does. */
  undelivered?: string;
  onDone(done: boolean): void;
  onRemove(): void;
}

export function TaskRow({ task, undelivered, onDone, onRemove }: Props) {
  return (
    <li>
      <label>
        <input type="checkbox" checked={task.done === true} onChange={(event) => onDone(event.target.checked)} />
        <span>{String(task.title)}</span>
      </label>
      {undelivered && (
        <span className="badge pending">{undelivered === 'waiting' ? 'Not synced' : `Not synced: ${undelivered}`}</span>
      )}
      <button type="button" aria-label={`Remove ${task.title}`} onClick={onRemove}>
        ×
      </button>
    </li>
  );
}
