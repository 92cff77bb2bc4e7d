import { useRef } from 'react';
import { TitleEditor } from './TitleEditor';
import { isAlsoRemoved, otherTitles, type Task } from './tasks';

interface Props {
  task: Task;
  isUndelivered: boolean;
  isEditing: boolean;
  isRemoved: boolean;
  onEditing(isEditing: boolean): void;
  onDone(done: boolean): void;
  onRename(title: string): void;
  onSaved(title: string): void;
  onRemove(): void;
  onKeep(): void;
}

export function TaskRow(props: Props) {
  const { task, isUndelivered, isEditing, isRemoved, onEditing, onDone, onRename, onSaved, onRemove, onKeep } = props;
  const button = useRef<HTMLButtonElement>(null);
  if (isRemoved) {
    return (
      <li className="removed">
        <button type="button" className="link" onClick={onKeep}>
          Undo
        </button>
        <span>
          Removed “<bdi>{task.title}</bdi>”
        </span>
      </li>
    );
  }
  return (
    <li>
      <label>
        <input
          type="checkbox"
          aria-label={`Done: ${task.title}`}
          checked={task.done === true}
          onChange={() => onDone(!task.done)}
        />
      </label>
      <div>
        <button ref={button} type="button" className="title" title="Rename" onClick={() => onEditing(true)}>
          <bdi>{task.title}</bdi>
        </button>
        {isEditing && (
          <TitleEditor
            task={task}
            onSaved={onSaved}
            onLeave={() => button.current?.focus()}
            onClose={() => onEditing(false)}
          />
        )}
        {isUndelivered && <span className="badge pending">Not synced</span>}
        {otherTitles(task).map((other) => (
          <p key={other} className="conflict">
            <span>
              Also renamed to “<bdi>{other}</bdi>”.
            </span>
            <button type="button" onClick={() => onRename(other)}>
              Use that
            </button>
            <button type="button" onClick={() => onRename(task.title)}>
              Dismiss
            </button>
          </p>
        ))}
        {isAlsoRemoved(task) && (
          <p className="conflict">
            <span>Somebody has removed this task meanwhile.</span>
            <button type="button" onClick={onKeep}>
              Keep it
            </button>
          </p>
        )}
      </div>
      <button type="button" className="remove" aria-label={`Remove ${task.title}`} onClick={onRemove}>
        ×
      </button>
    </li>
  );
}
