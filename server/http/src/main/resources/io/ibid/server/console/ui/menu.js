import { useEffect, useRef, useState } from 'preact/hooks';
import { classes, html } from '../html.js';
import { Button } from './button.js';
import { Icon } from './icon.js';
import { moveFocus } from './tabs.js';

/**
 * A button that opens a list of actions. An item with `isChecked` is a checkbox, and leaves the list open. Other properties go to the button.
 *
 * @param {object} props
 * @param {Array<{label: string, icon?: string, danger?: boolean, disabled?: boolean, isChecked?: boolean, onSelect: function()}>} props.items
 * @param {'start'|'end'} [props.align]
 */
export function Menu({ items, align = 'start', upwards, children, ...button }) {
  const [isOpen, setOpen] = useState(false);
  const root = useRef();
  const entries = () => [...root.current.querySelectorAll('[role^=menuitem]:enabled')];
  useEffect(() => {
    if (isOpen) entries()[0]?.focus();
  }, [isOpen]);

  function close() {
    root.current.querySelector('button').focus();
    setOpen(false);
  }
  function onKeyDown(event) {
    if (event.key === 'Escape') {
      event.preventDefault();
      close();
    }
    moveFocus(event, entries(), 'ArrowUp', 'ArrowDown');
  }
  function select(item) {
    if (item.isChecked === undefined) close();
    item.onSelect();
  }
  return html`
    <div class="menu-anchor" ref=${root} onfocusout=${(event) => root.current?.contains(event.relatedTarget) || setOpen(false)}>
      <${Button} aria-haspopup="menu" aria-expanded=${String(isOpen)} onClick=${() => setOpen(!isOpen)} ...${button}>${children}<//>
      ${isOpen &&
      html`
        <div class=${classes('menu', align, upwards && 'upwards')} role="menu" onKeyDown=${onKeyDown} onMouseDown=${(event) => event.preventDefault()}>
          ${items.map(
            (item) => html`
              <button
                type="button"
                role=${item.isChecked === undefined ? 'menuitem' : 'menuitemcheckbox'}
                aria-checked=${item.isChecked?.toString()}
                class=${classes(item.danger && 'danger')}
                disabled=${item.disabled}
                onClick=${() => select(item)}
              >
                <${Icon} name=${item.isChecked ? 'check' : item.icon} size=${14} /><span class="truncate">${item.label}</span>
              </button>
            `,
          )}
        </div>
      `}
    </div>
  `;
}
