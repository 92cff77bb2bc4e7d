// Form controls. Each takes `value`, and calls `onChange` with the new value. Other properties go to the element.
import { useId } from 'preact/hooks';
import { classes, html } from '../html.js';
import { Icon } from './icon.js';

/** Without `hideLabel` the label stands above the control. `control` gets the attributes that tie it to label, hint and error. */
function Field({ label, hideLabel, hint, error, class: extra, control }) {
  const id = useId();
  const note = error ?? hint;
  return html`
    <div class=${classes('field', extra)}>
      <label for=${id} class=${hideLabel ? 'visually-hidden' : undefined}>${label}</label>
      ${control({ id, 'aria-describedby': note ? `${id}-note` : undefined, 'aria-invalid': error ? 'true' : undefined })}
      ${note && html`<p id="${id}-note" class=${error ? 'field-error' : 'field-hint'}>${note}</p>`}
    </div>
  `;
}

/** A text field. With `rows` it has several lines, and with `mono` a fixed-width font. */
export function TextField({ label, hideLabel, hint, error, class: extra, mono, icon, onChange, ...rest }) {
  const Tag = rest.rows ? 'textarea' : 'input';
  const control = (attributes) => html`
    <div class="input-box">
      ${icon && html`<${Icon} name=${icon} size=${14} />`}
      <${Tag}
        class=${classes('input', mono && 'mono')}
        autocomplete="off"
        autocapitalize="off"
        spellcheck=${false}
        onInput=${(event) => onChange?.(event.target.value)}
        ...${attributes}
        ...${rest}
      />
    </div>
  `;
  return html`<${Field} ...${{ label, hideLabel, hint, error, control }} class=${extra} />`;
}

export function SearchField({ label, ...rest }) {
  return html`<${TextField} type="search" icon="search" label=${label} placeholder=${label} hideLabel ...${rest} />`;
}

/** @param {{options: Array<string|{value: string, label: string}>}} props */
export function Select({ label, hideLabel, hint, error, class: extra, options, onChange, ...rest }) {
  const control = (attributes) => html`
    <div class="select-box">
      <select class="input" onChange=${(event) => onChange(event.target.value)} ...${attributes} ...${rest}>
        ${options.map((option) => html`<option value=${option.value ?? option}>${option.label ?? option}</option>`)}
      </select>
      <${Icon} name="chevron-down" size=${14} />
    </div>
  `;
  return html`<${Field} ...${{ label, hideLabel, hint, error, control }} class=${extra} />`;
}

export function Checkbox({ label, hideLabel, value, onChange, ...rest }) {
  return html`
    <label class="check">
      <input type="checkbox" checked=${value} onChange=${(event) => onChange(event.target.checked)} ...${rest} />
      <span class=${hideLabel ? 'visually-hidden' : undefined}>${label}</span>
    </label>
  `;
}

/** A checkbox that takes effect at once. */
export function Switch(props) {
  return html`<${Checkbox} role="switch" ...${props} />`;
}

/** A bar that is indeterminate without `max`. */
export function Progress({ label, value, max }) {
  return html`<progress class="progress" aria-label=${label} ...${max ? { value, max } : {}} />`;
}
