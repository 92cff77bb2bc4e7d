import type { Store } from '@ibid/sdk';
import type { Tasks } from './schema.generated.ts';

const TASKS = 'SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id';

export const HELP = 'Commands: add TITLE, done N, undo N, rename N TITLE, remove N, quit';

/** Shows the tasks as numbered lines, and runs the user's commands. */
export class TaskList {
  readonly #store: Store;
  /** The number of each task's id. It never changes, so a remote edit cannot redirect a command to another task. */
  readonly #numbers = new Map<string, number>();

  constructor(store: Store) {
    this.#store = store;
  }

  async lines(): Promise<string[]> {
    const { items } = await this.#store.execute<Tasks>(TASKS);
    return items.map(({ value }) => this.#lineOf(value));
  }

  /** Reports the lines now, and after each local or remote change. */
  observe(show: (lines: string[]) => void): void {
    this.#store.registerObserver<Tasks>(TASKS, ({ items }) => show(items.map(({ value }) => this.#lineOf(value))));
  }

  async run(line: string): Promise<unknown> {
    const [command, rest] = splitFirstWord(line);
    switch (command) {
      case 'add': {
        const task = { title: rest, done: false, deleted: false, createdAt: Date.now() } satisfies Omit<Tasks, '_id'>;
        return this.#store.execute('INSERT INTO tasks DOCUMENTS (:task)', { task });
      }
      case 'done':
        return this.#store.execute('UPDATE tasks SET done = true WHERE _id = :id', { id: this.#idOf(rest) });
      case 'undo':
        return this.#store.execute('UPDATE tasks SET done = false WHERE _id = :id', { id: this.#idOf(rest) });
      case 'rename': {
        const [number, title] = splitFirstWord(rest);
        return this.#store.execute('UPDATE tasks SET title = :title WHERE _id = :id', {
          id: this.#idOf(number),
          title,
        });
      }
      case 'remove':
        // A flag keeps the task removed even if somebody else ticks it off at the same time.
        return this.#store.execute('UPDATE tasks SET deleted = true WHERE _id = :id', { id: this.#idOf(rest) });
      default:
        throw new Error(HELP);
    }
  }

  #lineOf({ _id, title, done }: Tasks): string {
    const number = this.#numbers.get(_id) ?? this.#numbers.size + 1;
    this.#numbers.set(_id, number);
    return `${number} [${done ? 'x' : ' '}] ${title}`;
  }

  #idOf(typed: string): string {
    for (const [id, number] of this.#numbers) {
      if (String(number) === typed) {
        return id;
      }
    }
    throw new Error(`No task has the number "${typed}".`);
  }
}

function splitFirstWord(text: string): [string, string] {
  const [word] = text.split(' ', 1);
  return [word, text.slice(word.length).trim()];
}
