import { html } from '../html.js';
import { Icon } from './icon.js';

/** @typedef {{id: string, label: string, icon?: string, count?: number}} Choice */

/** Moves the focus among `items` for the keys `previous`, `next`, Home and End. Returns the item that got it. */
export function moveFocus(event, items, previous, next) {
  const at = items.indexOf(document.activeElement);
  const index = { [previous]: Math.max(at, 0) - 1, [next]: (at + 1) % items.length, Home: 0, End: -1 }[event.key];
  if (index === undefined) return undefined;
  event.preventDefault();
  items.at(index)?.focus();
  return items.at(index);
}

function Choices({ class: name, role, itemRole, state, label, items, value, onChange }) {
  const onKeyDown = (event) => moveFocus(event, [...event.currentTarget.children], 'ArrowLeft', 'ArrowRight')?.click();
  return html`
    <div class=${name} role=${role} aria-label=${label} onKeyDown=${onKeyDown}>
      ${items.map(
        (item) => html`
          <button
            key=${item.id}
            type="button"
            role=${itemRole}
            tabindex=${item.id === value ? 0 : -1}
            onClick=${() => onChange(item.id)}
            ...${{ [state]: String(item.id === value) }}
          >
            ${item.icon && html`<${Icon} name=${item.icon} size=${14} />`}${item.label}
            ${item.count !== undefined && html`<span class="count">${item.count}</span>`}
          </button>
        `,
      )}
    </div>
  `;
}

/**
 * Underlined tabs. The caller shows the chosen content below them.
 *
 * @param {{label: string, items: Choice[], value: string, onChange: function(string)}} props
 */
export const Tabs = (props) => html`<${Choices} class="tabs" role="tablist" itemRole="tab" state="aria-selected" ...${props} />`;

/** A compact choice for a toolbar, with the properties of `Tabs`. */
export const Segmented = (props) => html`<${Choices} class="segmented" role="radiogroup" itemRole="radio" state="aria-checked" ...${props} />`;
