import { useDitto, useDraft } from '@ibid/sdk/react';
import { type KeyboardEvent, useEffect, useState } from 'react';
import type { Tasks } from './schema.generated';
import { reinsertTask, type Task } from './tasks';

interface Props {
  task: Task;
  onSaved(title: string): void;
  /** Moves the focus out of the field. */
  onLeave(): void;
  onClose(): void;
}

/** Enter and leaving the field save the title, and Escape discards it. The field stays open while it has unsaved text. */
export function TitleEditor({ task, onSaved, onLeave, onClose }: Props) {
  const ditto = useDitto();
  const draft = useDraft<Tasks>('tasks', task._id, { initial: task, autoSave: false });
  const [hasLeft, setLeft] = useState(false);
  const [insertError, setInsertError] = useState<Error>();
  const title = draft.data?.title ?? '';
  const isFinished = !draft.data || (hasLeft && !draft.isDirty);

  useEffect(() => {
    if (isFinished) onClose();
  }, [isFinished, onClose]);

  async function finish() {
    setLeft(true);
    if (!title.trim()) {
      draft.discard();
    } else if (draft.isDirty && (await draft.save())) {
      onSaved(title);
    }
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.nativeEvent.isComposing || !['Enter', 'Escape'].includes(event.key)) {
      return;
    }
    event.preventDefault();
    if (event.key === 'Escape') {
      draft.discard();
    }
    onLeave();
  }

  return (
    <>
      <input
        // biome-ignore lint/a11y/noAutofocus: the user has just asked for this field
        autoFocus
        dir="auto"
        aria-label="Title"
        value={title}
        onChange={(event) => draft.set('title', event.target.value)}
        onKeyDown={onKeyDown}
        onFocus={() => setLeft(false)}
        onBlur={finish}
      />
      {draft.isMissing ? (
        <p role="alert">
          {insertError?.message ?? 'Somebody has deleted this task.'}{' '}
          <button
            type="button"
            className="link"
            onClick={() => reinsertTask(ditto, { ...task, title }).then(draft.discard, setInsertError)}
          >
            Restore it
          </button>
        </p>
      ) : (
        (draft.error || draft.stored?.deleted) && (
          <p role="alert">{draft.error?.message ?? 'Somebody has removed this task. A new title brings it back.'}</p>
        )
      )}
    </>
  );
}
