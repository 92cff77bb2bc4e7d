import { classes, html } from '../html.js';
import { Button } from './button.js';
import { Icon } from './icon.js';

/** Fills the place of missing content. The children explain it, and `action` is the button that helps. */
export function Empty({ icon = 'info', title, action, children, ...rest }) {
  return html`
    <div class="state" ...${rest}>
      <span class="state-icon"><${Icon} name=${icon} size=${20} /></span>
      <h2>${title}</h2>
      ${children && html`<p class="muted">${children}</p>`} ${action}
    </div>
  `;
}

/** A spinner that appears only after a moment, so that a fast response does not flicker. */
export function Loading() {
  return html`<div class="state loading" role="status"><span class="spinner" /><span class="muted">Loading…</span></div>`;
}

export function Forbidden({ children }) {
  return html`<${Empty} icon="lock" title="This key has no access">${children}<//>`;
}

/** Fills the place of content that could not be loaded: disconnected, forbidden or failed. */
export function Failed({ error, onRetry }) {
  if (error.isForbidden) return html`<${Forbidden}>${error.message}<//>`;
  if (error.isDisconnected) {
    return html`<${Empty} icon="offline" title="Disconnected">This page continues as soon as the server is back.<//>`;
  }
  const retry = onRetry && html`<${Button} icon="refresh" onClick=${onRetry}>Try again<//>`;
  return html`<${Empty} icon="alert" title="Something went wrong" role="alert" action=${retry}>${error.message}<//>`;
}

/** Shows a `Resource` of hooks.js through its child, a function of the data. The last data stays visible during a transient error. */
export function Loaded({ resource: { data, error, reload }, children }) {
  if (error && !(error.isTransient && data !== undefined)) return html`<${Failed} error=${error} onRetry=${reload} />`;
  return data === undefined ? html`<${Loading} />` : children(data);
}

/** @param {{tone?: 'success'|'warning'|'danger', title?: string}} props */
export function Notice({ tone, title, children }) {
  const icon = { success: 'check', warning: 'alert', danger: 'alert' }[tone] ?? 'info';
  return html`
    <div class=${classes('notice', tone)} role=${tone === 'danger' ? 'alert' : undefined}>
      <${Icon} name=${icon} />
      <div>${title && html`<strong>${title}</strong>`}${children}</div>
    </div>
  `;
}

/** The error of an action, if there is one. */
export function ErrorNotice({ error }) {
  return error ? html`<${Notice} tone="danger">${error.message}<//>` : null;
}
