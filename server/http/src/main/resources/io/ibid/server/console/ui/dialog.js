import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { useAction } from '../hooks.js';
import { classes, html } from '../html.js';
import { createStore, useStore } from '../store.js';
import { Button } from './button.js';
import { TextField } from './field.js';
import { ErrorNotice, Notice } from './states.js';

/**
 * A modal dialog, open for as long as it is rendered. The control with `autofocus` gets the focus, and Escape calls `onClose`.
 *
 * @param {{title: string, kind?: 'wide'|'drawer', footer?: *, onClose: function(), onSubmit?: function()}} props
 */
export function Dialog({ title, kind, footer, onClose, onSubmit, children }) {
  const dialog = useRef();
  const titleId = useId();
  useLayoutEffect(() => {
    const element = dialog.current;
    element.showModal();
    return () => element.close();
  }, []);
  const instead = (handler) => (event) => {
    if (event.target.tagName === 'INPUT') return; // the picker of a file input was cancelled
    event.preventDefault();
    handler?.();
  };
  // A browser lets a page prevent only the first of several `cancel` events, and then closes the dialog regardless.
  function onKeyDown(event) {
    if (event.key !== 'Escape' || event.isComposing) return;
    event.preventDefault();
    onClose();
  }
  return html`
    <dialog ref=${dialog} class=${classes('dialog', kind)} aria-labelledby=${titleId} onKeyDown=${onKeyDown} onCancel=${instead(onClose)}>
      <form onSubmit=${instead(onSubmit)}>
        <header>
          <h2 id=${titleId} class="truncate">${title}</h2>
          <${Button} kind="ghost" small icon="close" label="Close" onClick=${onClose} />
        </header>
        <div class="dialog-body stack">${children}</div>
        ${footer && html`<footer>${footer}</footer>`}
      </form>
    </dialog>
  `;
}

/**
 * A dialog whose button, named `action`, awaits `onSubmit`. It closes when that succeeds, and otherwise shows the
 * error. Closing it does not cancel the action.
 */
export function FormDialog({ action, danger, disabled, onSubmit, onClose, children, ...dialog }) {
  const submit = useAction(async () => {
    await onSubmit();
    onClose();
  });
  const footer = html`
    <${Button} onClick=${onClose}>${submit.isBusy ? 'Hide' : 'Cancel'}<//>
    <${Button} type="submit" kind=${danger ? 'danger' : 'primary'} busy=${submit.isBusy} disabled=${disabled}>${action}<//>
  `;
  return html`
    <${Dialog} footer=${footer} onClose=${onClose} onSubmit=${submit.run} ...${dialog}>
      ${children}
      ${submit.error?.isOutcomeUnknown
        ? html`<${Notice} tone="danger" title=${submit.error.message}>This may or may not have taken effect. Check before you try again.<//>`
        : html`<${ErrorNotice} error=${submit.error} />`}
    <//>
  `;
}

const question = createStore(null);

function dismissQuestion() {
  question.get()?.resolve(false);
  question.set(null);
}

/**
 * Asks before a destructive act. The dialog awaits `onConfirm` and shows its error. Resolves to whether the act was confirmed and succeeded.
 *
 * @param {{title: string, message: *, action: string, typed?: string, onConfirm?: function(): Promise}} options with `typed`, the user must type that text
 */
export function confirm(options) {
  dismissQuestion();
  return new Promise((resolve) => question.set({ ...options, resolve }));
}

function Confirmation({ title, message, action, typed, onConfirm, resolve }) {
  const [text, setText] = useState('');
  async function submit() {
    await onConfirm?.();
    resolve(true);
  }
  function close() {
    resolve(false); // has no effect after `submit`
    if (question.get()?.resolve === resolve) question.set(null);
  }
  return html`
    <${FormDialog} title=${title} action=${action} danger disabled=${typed !== undefined && text !== typed} onSubmit=${submit} onClose=${close}>
      <p>${message}</p>
      ${typed !== undefined && html`<${TextField} label="Type ${typed} to confirm" mono autofocus value=${text} onChange=${setText} />`}
    <//>
  `;
}

/**
 * Shows the dialog of `confirm`. The shell renders it once. Leaving the page, as by the back button or by signing out,
 * dismisses the dialog.
 */
export function Confirmations() {
  const asked = useStore(question);
  useEffect(() => {
    addEventListener('hashchange', dismissQuestion);
    return () => {
      removeEventListener('hashchange', dismissQuestion);
      dismissQuestion();
    };
  }, []);
  return asked && html`<${Confirmation} key=${asked} ...${asked} />`;
}
