<script setup lang="ts">
import { useDitto, useQuery, useSyncStatus } from '@ibid/sdk/vue';
import { computed, reactive, ref, shallowRef, useTemplateRef, watchEffect } from 'vue';
import { guardUnload, isFirstClick } from './guards';
import StorageNotice from './StorageNotice.vue';
import { describeRefusal, discardWork, emptyHint, statusBadge, UNDELIVERED } from './sync';
import TaskRow from './TaskRow.vue';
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

const title = ref('');
const search = ref('');
const limit = ref(PAGE_SIZE);
const edited = ref<Task[]>([]);
const removed = shallowRef<Task[]>([]);
const writeError = ref<Error>();
const list = useTemplateRef('list');

const ditto = useDitto();
const sync = reactive(useSyncStatus());
// One extra row tells whether there are more.
const args = () => ({ search: search.value.trim(), limit: limit.value + 1 });
const { data: tasks, isLoading, error: queryError } = useQuery<Task>(TASKS, args, { keepPreviousData: true });
const { data: lostTitles, error: titlesError } = useQuery<Task>(LOST_TITLES);
const undelivered = useQuery<{ document_id: string }>(UNDELIVERED);
const undeliveredIds = computed(() => new Set(undelivered.data.value.map((row) => row.document_id)));
const badge = computed(() => statusBadge(sync));
const error = computed(
  () => writeError.value ?? queryError.value ?? titlesError.value ?? undelivered.error.value ?? sync.error,
);

watchEffect((onCleanup) => title.value.trim() && onCleanup(guardUnload()));

async function attempt(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    writeError.value = undefined;
    return true;
  } catch (failure) {
    writeError.value = failure as Error;
    return false;
  }
}

async function add() {
  const typed = title.value.trim();
  title.value = '';
  search.value = '';
  if (typed && !(await attempt(addTask(ditto, typed).finally(guardUnload())))) {
    title.value ||= typed;
  }
}

function setEditing(task: Task, isEditing: boolean) {
  edited.value = edited.value.filter(({ _id }) => _id !== task._id).concat(isEditing ? task : []);
}

function forgetRemoval(task: Task) {
  removed.value = removed.value.filter((other) => other !== task);
}

async function remove(task: Task) {
  list.value?.focus({ preventScroll: true });
  setEditing(task, false);
  removed.value = [...removed.value, task];
  const isRemoved = await attempt(setRemoved(ditto, task._id, true));
  setTimeout(forgetRemoval, isRemoved ? UNDO_MS : 0, task);
}

async function undoRemoval(id: string) {
  list.value?.focus({ preventScroll: true });
  if (await attempt(setRemoved(ditto, id, false))) {
    removed.value = removed.value.filter(({ _id }) => _id !== id);
  }
}
</script>

<template>
  <header>
    <h1>Tasks</h1>
    <p v-if="!sync.isLoading" role="status" class="badge" :class="badge.tone">{{ badge.text }}</p>
  </header>
  <form @submit.prevent="add">
    <input v-model="title" dir="auto" aria-label="New task" placeholder="What needs doing?">
    <button type="submit">Add</button>
  </form>
  <input v-model="search" type="search" dir="auto" aria-label="Search tasks" placeholder="Search">
  <p v-if="error" role="alert">{{ error.message }}</p>
  <aside v-for="work in sync.refused" :key="work._id" class="refused">
    <h2>Not delivered</h2>
    <p>{{ describeRefusal(work) }}</p>
    <button type="button" @click="isFirstClick($event) && attempt(discardWork(ditto, work))">Discard</button>
  </aside>
  <aside v-for="task in lostTitles" :key="task._id">
    <p>A task was deleted while somebody renamed it to “<bdi>{{ task.title }}</bdi>”.</p>
    <div class="actions">
      <button type="button" @click="attempt(reinsertTask(ditto, task))">Restore it</button>
      <button type="button" @click="isFirstClick($event) && attempt(dismissLostTitle(ditto, task._id))">Dismiss</button>
    </div>
  </aside>
  <ul ref="list" tabindex="-1" aria-label="Tasks">
    <TaskRow
      v-for="task in withPinned(tasks.slice(0, limit), [...edited, ...removed])"
      :key="task._id"
      :task="task"
      :is-undelivered="undeliveredIds.has(task._id)"
      :is-editing="edited.some(({ _id }) => _id === task._id)"
      :is-removed="removed.some(({ _id }) => _id === task._id)"
      @editing="setEditing(task, $event)"
      @done="attempt(setDone(ditto, task._id, $event))"
      @rename="attempt(renameTask(ditto, task._id, $event))"
      @saved="attempt(keepRenamed(ditto, task._id, $event))"
      @remove="remove(task)"
      @keep="undoRemoval(task._id)"
    />
  </ul>
  <button v-if="tasks.length > limit" type="button" class="more" @click="limit += PAGE_SIZE">Show more</button>
  <p v-if="tasks.length === 0 && !isLoading" class="hint">{{ emptyHint(sync, search) }}</p>
  <footer>
    <details v-for="finding in sync.findings" :key="finding._id">
      <summary>{{ finding.message }}</summary>
      <p>{{ finding.remedy }}</p>
      <samp>{{ finding.detail }}</samp>
    </details>
    <StorageNotice />
  </footer>
</template>
