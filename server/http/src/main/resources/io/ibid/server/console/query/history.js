// The statements that were run in this browser, newest first. Each database has its own list.
import { formatAge } from '../format.js';
import { html } from '../html.js';
import { HISTORY_PREFIX, session } from '../session.js';
import { createStore, useStore } from '../store.js';
import { Button, confirm } from '../ui/index.js';

const MOST_ENTRIES = 50;
const LONGEST_ENTRY = 20_000;
const STORAGE_NAME = HISTORY_PREFIX + location.pathname;

const stored = () => JSON.parse(localStorage.getItem(STORAGE_NAME) ?? '[]');

const entries = createStore(stored());
session.subscribe(() => entries.set(stored())); // signing out clears the storage

function save(next) {
  localStorage.setItem(STORAGE_NAME, JSON.stringify(next));
  entries.set(next);
}

/** Adds a statement to the history. It reads the storage again, because another tab may have added to it. */
export function remember(text, args) {
  if (text.length + args.length > LONGEST_ENTRY) return;
  const others = stored().filter((entry) => entry.text !== text || entry.args !== args);
  save([{ text, args, time: Date.now() }, ...others].slice(0, MOST_ENTRIES));
}

const clear = () =>
  confirm({ title: 'Clear the history?', message: 'This browser forgets the statements and their arguments.', action: 'Clear', onConfirm: () => save([]) });

/** @param {{onChoose: function({text: string, args: string})}} props */
export function History({ onChoose }) {
  const list = useStore(entries);
  return html`
    <div class="query-pane-title">
      <h2>History</h2>
      ${list.length > 0 && html`<${Button} kind="ghost" small icon="trash" label="Clear the history" onClick=${clear} />`}
    </div>
    ${list.length === 0 && html`<p class="faint query-hint">Statements that you run are kept here, in this browser only.</p>`}
    ${list.map(
      (entry) => html`
        <button key=${entry.time} type="button" class="query-history-entry" onClick=${() => onChoose(entry)}>
          <code>${entry.text}</code><span class="faint">${formatAge(entry.time)}</span>
        </button>
      `,
    )}
  `;
}
