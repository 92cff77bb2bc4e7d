<!-- Enter and leaving the field save the title, and Escape discards it. The field stays open while it has unsaved text. -->
<script setup lang="ts">
import { useDitto, useDraft } from '@ibid/sdk/vue';
import { onMounted, ref, useTemplateRef, watchEffect } from 'vue';
import type { Tasks } from './schema.generated';
import { reinsertTask, type Task } from './tasks';

/** `onSaved` is a prop, because Vue drops the events of a component that has closed. */
const { task, onSaved } = defineProps<{ task: Task; onSaved(title: string): void }>();
/** On `leave`, the parent moves the focus. */
const emit = defineEmits<{ leave: []; close: [] }>();
const ditto = useDitto();
const options = { initial: task, autoSave: false };
const { data, stored, isMissing, isDirty, error, save, discard } = useDraft<Tasks>('tasks', () => task._id, options);
const hasLeft = ref(false);
const insertError = ref<Error>();
const input = useTemplateRef('input');
onMounted(() => input.value?.focus());
watchEffect(() => (!data.value || (hasLeft.value && !isDirty.value)) && emit('close'));

async function finish() {
  hasLeft.value = true;
  const title = data.value?.title ?? '';
  if (!title.trim()) {
    discard();
  } else if (isDirty.value && (await save())) {
    onSaved(title);
  }
}

function restore() {
  reinsertTask(ditto, { ...task, title: data.value?.title ?? task.title }).then(discard, (failure) => {
    insertError.value = failure;
  });
}

function leave(event: KeyboardEvent) {
  if (event.isComposing) {
    return;
  }
  event.preventDefault();
  if (event.key === 'Escape') {
    discard();
  }
  emit('leave');
}
</script>

<template>
  <input
    v-if="data"
    ref="input"
    v-model="data.title"
    dir="auto"
    aria-label="Title"
    @keydown.enter.esc="leave"
    @focus="hasLeft = false"
    @blur="finish"
  >
  <p v-if="isMissing" role="alert">
    {{ insertError?.message ?? 'Somebody has deleted this task.' }}
    <button type="button" class="link" @click="restore">Restore it</button>
  </p>
  <p v-else-if="error" role="alert">{{ error.message }}</p>
  <p v-else-if="stored?.deleted" role="alert">Somebody has removed this task. A new title brings it back.</p>
</template>
