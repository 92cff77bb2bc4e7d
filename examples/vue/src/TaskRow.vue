<script setup lang="ts">
import { useTemplateRef } from 'vue';
import TitleEditor from './TitleEditor.vue';
import { isAlsoRemoved, otherTitles, type Task } from './tasks';

defineProps<{
  task: Task;
  isUndelivered: boolean;
  isEditing: boolean;
  isRemoved: boolean;
  onSaved(title: string): void;
}>();
const emit = defineEmits<{
  editing: [isEditing: boolean];
  done: [done: boolean];
  rename: [title: string];
  remove: [];
  keep: [];
}>();
const button = useTemplateRef('button');
</script>

<template>
  <li v-if="isRemoved" class="removed">
    <button type="button" class="link" @click="emit('keep')">Undo</button>
    <span>Removed “<bdi>{{ task.title }}</bdi>”</span>
  </li>
  <li v-else>
    <!-- biome-ignore lint/a11y/noLabelWithoutControl: the box has the name, and the label enlarges its target -->
    <label>
      <!-- The box shows what is stored, also if the write fails. -->
      <input
        type="checkbox"
        :aria-label="`Done: ${task.title}`"
        :checked="task.done === true"
        @click.prevent="emit('done', !task.done)"
      >
    </label>
    <div>
      <button ref="button" type="button" class="title" title="Rename" @click="emit('editing', true)">
        <bdi>{{ task.title }}</bdi>
      </button>
      <TitleEditor
        v-if="isEditing"
        :task="task"
        @saved="onSaved"
        @leave="button?.focus()"
        @close="emit('editing', false)"
      />
      <span v-if="isUndelivered" class="badge pending">Not synced</span>
      <p v-for="other in otherTitles(task)" :key="other" class="conflict">
        <span>Also renamed to “<bdi>{{ other }}</bdi>”.</span>
        <button type="button" @click="emit('rename', other)">Use that</button>
        <button type="button" @click="emit('rename', task.title)">Dismiss</button>
      </p>
      <p v-if="isAlsoRemoved(task)" class="conflict">
        <span>Somebody has removed this task meanwhile.</span>
        <button type="button" @click="emit('keep')">Keep it</button>
      </p>
    </div>
    <button type="button" class="remove" :aria-label="`Remove ${task.title}`" @click="emit('remove')">×</button>
  </li>
</template>
