<!-- @component Enter and leaving the field save the title, and Escape discards it. The field stays open while it has unsaved text. -->
<script lang="ts">
import { useDitto, useDraft } from '@ibid/sdk/svelte';
import { untrack } from 'svelte';
import type { Tasks } from './schema.generated';
import { reinsertTask, type Task } from './tasks';

interface Props {
  task: Task;
  onSaved(title: string): void;
  /** Moves the focus out of the field. */
  onLeave(): void;
  onClose(): void;
}

const { task, onSaved, onLeave, onClose }: Props = $props();
const ditto = useDitto();
// svelte-ignore state_referenced_locally (the draft observes the task from here on)
const draft = useDraft<Tasks>('tasks', task._id, { initial: task, autoSave: false });
let hasLeft = $state(false);
let insertError = $state<Error>();

$effect(() => {
  if (!draft.data || (hasLeft && !draft.isDirty)) untrack(onClose);
});

/** Chromium also sends `blur` while Svelte removes the input, when only an untracked function may change a state. */
async function finish() {
  hasLeft = true;
  const title = draft.data?.title ?? '';
  if (!title.trim()) {
    draft.discard();
  } else if (draft.isDirty && (await draft.save())) {
    onSaved(title);
  }
}

function restore() {
  reinsertTask(ditto, { ...task, title: draft.data?.title ?? task.title }).then(draft.discard, (failure) => {
    insertError = failure;
  });
}

function onkeydown(event: KeyboardEvent) {
  if (event.isComposing || !['Enter', 'Escape'].includes(event.key)) {
    return;
  }
  event.preventDefault();
  if (event.key === 'Escape') {
    draft.discard();
  }
  onLeave();
}
</script>

{#if draft.data}
  <input
    bind:value={draft.data.title}
    dir="auto"
    aria-label="Title"
    {onkeydown}
    onfocus={() => (hasLeft = false)}
    onblur={() => untrack(finish)}
    {@attach (input) => input.focus()}
  >
{/if}
{#if draft.isMissing}
  <p role="alert">
    {insertError?.message ?? 'Somebody has deleted this task.'}
    <button type="button" class="link" onclick={restore}>Restore it</button>
  </p>
{:else if draft.error}
  <p role="alert">{draft.error.message}</p>
{:else if draft.stored?.deleted}
  <p role="alert">Somebody has removed this task. A new title brings it back.</p>
{/if}
