<script lang="ts">
import type { Ditto } from '@ibid/sdk';
import { setDitto, useQuery, useSyncStatus } from '@ibid/sdk/svelte';
import { guardUnload, isFirstClick } from './guards';
import StorageNotice from './StorageNotice.svelte';
import { describeRefusal, discardWork, emptyHint, statusBadge, UNDELIVERED } from './sync';
import TaskRow from './TaskRow.svelte';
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

const { ditto }: { ditto: Ditto } = $props();
// svelte-ignore state_referenced_locally (the database never changes)
setDitto(ditto);

let title = $state('');
let search = $state('');
let limit = $state(PAGE_SIZE);
let edited = $state.raw<Task[]>([]);
let removed = $state.raw<Task[]>([]);
let writeError = $state<Error>();
let list: HTMLElement;

const sync = useSyncStatus();
// One extra row tells whether there are more.
const tasks = useQuery<Task>(TASKS, () => ({ search: search.trim(), limit: limit + 1 }), { keepPreviousData: true });
const lostTitles = useQuery<Task>(LOST_TITLES);
const undelivered = useQuery<{ document_id: string }>(UNDELIVERED);
const undeliveredIds = $derived(new Set(undelivered.data.map((row) => row.document_id)));
const badge = $derived(statusBadge(sync));
const error = $derived(writeError ?? tasks.error ?? lostTitles.error ?? undelivered.error ?? sync.error);

$effect(() => (title.trim() ? guardUnload() : undefined));

async function attempt(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    writeError = undefined;
    return true;
  } catch (failure) {
    writeError = failure as Error;
    return false;
  }
}

async function add(event: SubmitEvent) {
  event.preventDefault();
  const typed = title.trim();
  title = '';
  search = '';
  if (typed && !(await attempt(addTask(ditto, typed).finally(guardUnload())))) {
    title ||= typed;
  }
}

function setEditing(task: Task, isEditing: boolean) {
  edited = edited.filter(({ _id }) => _id !== task._id).concat(isEditing ? task : []);
}

function forgetRemoval(task: Task) {
  removed = removed.filter((other) => other !== task);
}

async function remove(task: Task) {
  list.focus({ preventScroll: true });
  setEditing(task, false);
  removed = [...removed, task];
  const isRemoved = await attempt(setRemoved(ditto, task._id, true));
  setTimeout(forgetRemoval, isRemoved ? UNDO_MS : 0, task);
}

async function undoRemoval(id: string) {
  list.focus({ preventScroll: true });
  if (await attempt(setRemoved(ditto, id, false))) {
    removed = removed.filter(({ _id }) => _id !== id);
  }
}
</script>

<header>
  <h1>Tasks</h1>
  {#if !sync.isLoading}
    <p role="status" class={['badge', badge.tone]}>{badge.text}</p>
  {/if}
</header>
<form onsubmit={add}>
  <input bind:value={title} dir="auto" aria-label="New task" placeholder="What needs doing?">
  <button type="submit">Add</button>
</form>
<input bind:value={search} type="search" dir="auto" aria-label="Search tasks" placeholder="Search">
{#if error}
  <p role="alert">{error.message}</p>
{/if}
{#each sync.refused as work (work._id)}
  <aside class="refused">
    <h2>Not delivered</h2>
    <p>{describeRefusal(work)}</p>
    <button type="button" onclick={(event) => isFirstClick(event) && attempt(discardWork(ditto, work))}>Discard</button>
  </aside>
{/each}
{#each lostTitles.data as task (task._id)}
  <aside>
    <p>A task was deleted while somebody renamed it to “<bdi>{task.title}</bdi>”.</p>
    <div class="actions">
      <button type="button" onclick={() => attempt(reinsertTask(ditto, task))}>Restore it</button>
      <button type="button" onclick={(event) => isFirstClick(event) && attempt(dismissLostTitle(ditto, task._id))}>
        Dismiss
      </button>
    </div>
  </aside>
{/each}
<ul bind:this={list} tabindex="-1" aria-label="Tasks">
  {#each withPinned(tasks.data.slice(0, limit), [...edited, ...removed]) as task (task._id)}
    <TaskRow
      {task}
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
  {/each}
</ul>
{#if tasks.data.length > limit}
  <button type="button" class="more" onclick={() => (limit += PAGE_SIZE)}>Show more</button>
{:else if tasks.data.length === 0 && !tasks.isLoading}
  <p class="hint">{emptyHint(sync, search)}</p>
{/if}
<footer>
  {#each sync.findings as finding (finding._id)}
    <details>
      <summary>{finding.message}</summary>
      <p>{finding.remedy}</p>
      <samp>{finding.detail}</samp>
    </details>
  {/each}
  <StorageNotice />
</footer>
