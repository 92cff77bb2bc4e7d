import { useEffect, useRef } from 'preact/hooks';
import { classes, html } from '../html.js';
import { Icon } from './icon.js';

/** A scrolling page of limited width, under a heading. */
export function Page({ title, description, actions, wide, children }) {
  return html`
    <div class="page-scroller">
      <div class=${classes('page', wide && 'wide')}>
        <header class="page-header">
          <div>
            <h1>${title}</h1>
            ${description && html`<p class="muted">${description}</p>`}
          </div>
          ${actions && html`<div class="row">${actions}</div>`}
        </header>
        ${children}
      </div>
    </div>
  `;
}

/** A workspace that fills the window, under a toolbar with its heading. Its children scroll by themselves. */
export function Workspace({ title, toolbar, children }) {
  return html`
    <div class="workspace">
      <header class="toolbar"><h1 class="truncate">${title}</h1>${toolbar}</header>
      ${children}
    </div>
  `;
}

/** A `Page` or `Workspace` with a side pane, which a narrow screen shows above it. */
export function SplitView({ label, side, children }) {
  return html`<div class="split"><nav class="side" aria-label=${label}>${side}</nav>${children}</div>`;
}

/** A link in a side pane, with `detail` at its end. On a narrow screen the pane scrolls sideways, and centres the current link. */
export function SideLink({ href, icon, current, detail, children }) {
  const link = useRef();
  useEffect(() => {
    const pane = link.current.closest('.side');
    if (current && pane) pane.scrollLeft += link.current.getBoundingClientRect().x - (pane.clientWidth - link.current.offsetWidth) / 2;
  }, [current]);
  return html`
    <a ref=${link} class="side-link" href=${href} aria-current=${current ? 'page' : undefined}>
      ${icon && html`<${Icon} name=${icon} />`}<span class="truncate">${children}</span>
      ${detail !== undefined && html`<span class="detail">${detail}</span>`}
    </a>
  `;
}

/** A framed section. With `flush` its content, such as a table, reaches the frame. */
export function Card({ title, description, actions, flush, class: extra, children }) {
  return html`
    <section class=${classes('card', extra)}>
      ${title &&
      html`
        <header class="card-header">
          <div>
            <h2>${title}</h2>
            ${description && html`<p class="muted">${description}</p>`}
          </div>
          ${actions && html`<div class="row">${actions}</div>`}
        </header>
      `}
      <div class=${classes('card-body', flush && 'flush')}>${children}</div>
    </section>
  `;
}

/** A figure with its name. Several belong in an element of the class `stats`. */
export function Stat({ label, value, detail, note }) {
  return html`
    <div class="stat">
      <span class="muted">${label}</span><strong>${value}</strong>${[detail, note].map((line) => line && html`<span class="faint">${line}</span>`)}
    </div>
  `;
}
