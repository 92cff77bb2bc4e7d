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
      <div>
        <label>
          <input type="checkbox" checked={task.done === true} onChange={(event) => onDone(event.target.checked)} />
          <bdi>{String(task.title)}</bdi>
        </label>
        {undelivered && (
          <span className="badge pending">
            {undelivered === 'waiting' ? 'Not synced' : `Not synced: ${undelivered}`}
          </span>
        )}
      </div>
      <button type="button" aria-label={`Remove ${task.title}`} onClick={onRemove}>
        ×
      </button>
    </li>
  );
}
