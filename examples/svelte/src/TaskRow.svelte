<script lang="ts">
import TitleEditor from './TitleEditor.svelte';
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

const { task, isUndelivered, isEditing, isRemoved, onEditing, onDone, onRename, onSaved, onRemove, onKeep }: Props =
  $props();
let button = $state<HTMLElement>();

/** The box shows what is stored, also if the write fails. */
function toggle(event: MouseEvent) {
  event.preventDefault();
  onDone(!task.done);
}
</script>

{#if isRemoved}
  <li class="removed">
    <button type="button" class="link" onclick={onKeep}>Undo</button>
    <span>Removed “<bdi>{task.title}</bdi>”</span>
  </li>
{:else}
  <li>
    <!-- biome-ignore lint/a11y/noLabelWithoutControl: the box has the name, and the label enlarges its target -->
    <label>
      <input type="checkbox" aria-label="Done: {task.title}" checked={task.done === true} onclick={toggle}>
    </label>
    <div>
      <button bind:this={button} type="button" class="title" title="Rename" onclick={() => onEditing(true)}>
        <bdi>{task.title}</bdi>
      </button>
      {#if isEditing}
        <TitleEditor {task} {onSaved} onLeave={() => button?.focus()} onClose={() => onEditing(false)} />
      {/if}
      {#if isUndelivered}
        <span class="badge pending">Not synced</span>
      {/if}
      {#each otherTitles(task) as other (other)}
        <p class="conflict">
          <span>Also renamed to “<bdi>{other}</bdi>”.</span>
          <button type="button" onclick={() => onRename(other)}>Use that</button>
          <button type="button" onclick={() => onRename(task.title)}>Dismiss</button>
        </p>
      {/each}
      {#if isAlsoRemoved(task)}
        <p class="conflict">
          <span>Somebody has removed this task meanwhile.</span>
          <button type="button" onclick={onKeep}>Keep it</button>
        </p>
      {/if}
    </div>
    <button type="button" class="remove" aria-label="Remove {task.title}" onclick={onRemove}>×</button>
  </li>
{/if}
