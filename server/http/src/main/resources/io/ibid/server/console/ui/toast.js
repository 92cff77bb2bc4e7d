import { html } from '../html.js';
import { createStore, useStore } from '../store.js';
import { Button } from './button.js';
import { Icon } from './icon.js';

const MOST_TOASTS = 4;
const LIFETIME_MS = { success: 4000, danger: 12_000 };

const toasts = createStore([]);
const dismiss = (entry) => toasts.set(toasts.get().filter((other) => other !== entry));

function show(message, tone) {
  const entry = { message, tone };
  toasts.set([...toasts.get(), entry].slice(-MOST_TOASTS));
  setTimeout(dismiss, LIFETIME_MS[tone], entry);
}

/** Reports that an action has succeeded. */
export const toast = (message) => show(message, 'success');

/** Reports the failure of an action that has no other place to show an error. */
export const toastError = (error) => show(error.message, 'danger');

/** Shows the toasts. The shell renders this component once. */
export function Toasts() {
  return html`
    <div class="toasts" role="status">
      ${useStore(toasts).map(
        (entry) => html`
          <div key=${entry} class="toast ${entry.tone}">
            <${Icon} name=${entry.tone === 'danger' ? 'alert' : 'check'} />
            <span class="grow">${entry.message}</span>
            <${Button} kind="ghost" small icon="close" label="Dismiss" onClick=${() => dismiss(entry)} />
          </div>
        `,
      )}
    </div>
  `;
}
