import { classes, html } from '../html.js';
import { Icon } from './icon.js';

/**
 * A button, or with `href` a link that looks like one. Other properties go to the element.
 *
 * @param {object} props
 * @param {'primary'|'danger'|'ghost'} [props.kind]
 * @param {string} [props.label] names a button that has only an icon
 * @param {boolean} [props.busy] shows a spinner and ignores clicks, but keeps the focus
 */
export function Button({ kind, small, icon, label, busy, href, onClick, class: extra, children, ...rest }) {
  const Tag = href ? 'a' : 'button';
  return html`
    <${Tag}
      class=${classes('button', kind, small && 'small', !children && 'icon-only', extra)}
      type=${href ? undefined : 'button'}
      href=${href}
      aria-label=${label}
      title=${label}
      aria-busy=${busy ? 'true' : undefined}
      onClick=${busy ? (event) => event.preventDefault() : onClick}
      ...${rest}
    >
      ${busy ? html`<span class="spinner" />` : icon && html`<${Icon} name=${icon} size=${small ? 14 : 16} />`}${children}
    <//>
  `;
}

/** @param {{tone?: 'accent'|'success'|'warning'|'danger', dot?: boolean}} props */
export function Badge({ tone, dot, children, ...rest }) {
  return html`<span class=${classes('badge', tone, dot && 'dotted')} ...${rest}>${children}</span>`;
}
