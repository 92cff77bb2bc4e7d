import { html } from '../html.js';
import { parse, stringify, typeOf } from '../json.js';
import { Button, TextField } from '../ui/index.js';

/** @returns {{args: object}|{problem: string}} */
export function parseArguments(text) {
  try {
    const args = parse(text.trim() || '{}');
    return typeOf(args) === 'object' ? { args } : { problem: 'The arguments must be a JSON object.' };
  } catch (error) {
    return { problem: `The arguments are not JSON: ${error.message}` };
  }
}

/** Edits the JSON object of a statement's arguments, and offers to add the `parameters` that it lacks. */
export function Arguments({ value, parameters, onChange }) {
  const { args, problem } = parseArguments(value);
  const missing = args ? parameters.filter((name) => !Object.hasOwn(args, name)) : [];
  const addMissing = () => onChange(stringify({ ...args, ...Object.fromEntries(missing.map((name) => [name, ''])) }, 2));
  return html`
    <div class="query-arguments">
      <${TextField} label="Arguments" mono rows="4" placeholder=${'{"name": "value"} for :name'} value=${value} error=${problem} onChange=${onChange} />
      ${missing.length > 0 && html`<${Button} small icon="plus" onClick=${addMissing}><span class="truncate">Add :${missing.join(', :')}</span><//>`}
    </div>
  `;
}
