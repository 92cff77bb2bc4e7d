// Components and helpers that several administration pages share.
import { formatAge, formatTime } from '../format.js';
import { html } from '../html.js';
import { parse } from '../json.js';
import { Button, Card, confirm, Loaded, Table, toast } from '../ui/index.js';

/** A framed table of the rows that `resource` loads. Other properties go to the table. */
export function ResourceTable({ resource, ...table }) {
  return html`<${Card} flush><${Loaded} resource=${resource}>${(rows) => html`<${Table} rows=${rows} ...${table} />`}<//><//>`;
}

/** A time relative to now, with the exact one as its tooltip. */
export function Age({ time }) {
  return html`<time datetime=${time} title=${formatTime(time)}>${formatAge(time)}</time>`;
}

/**
 * A row's button that removes something after a confirmation. It takes the options of `confirm`, and `done` as the
 * toast's text.
 */
export function RemoveButton({ label, disabled, done, onConfirm, onRemoved, ...question }) {
  async function remove() {
    await onConfirm();
    toast(done);
    onRemoved();
  }
  return html`<${Button} kind="ghost" small icon="trash" label=${label} disabled=${disabled} onClick=${() => confirm({ ...question, onConfirm: remove })} />`;
}

/** Parses what was typed into a field, with an error that names the field. */
export function parseField(label, text) {
  try {
    return parse(text);
  } catch (error) {
    throw new Error(`${label}: this is not valid JSON. ${error.message}`);
  }
}
