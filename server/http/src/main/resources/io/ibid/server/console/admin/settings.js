import { useState } from 'preact/hooks';
import { execute, request } from '../api.js';
import { quote } from '../dql.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { isEqual, stringify } from '../json.js';
import { setParams } from '../router.js';
import { identity } from '../session.js';
import { Badge, Button, confirm, Empty, FormDialog, JsonValue, Page, Properties, SearchField, Segmented, TextField, toast } from '../ui/index.js';
import { parseField, ResourceTable } from './parts.js';

const isChanged = (setting) => !isEqual(setting.value, setting.default);

const FILTERS = [
  { id: 'effective', label: 'In effect', accepts: (setting) => setting.effect !== 'none' },
  { id: 'changed', label: 'Changed', accepts: isChanged },
  { id: 'all', label: 'All', accepts: () => true },
];

async function loadSettings(signal) {
  const [{ settings }, { items }] = await Promise.all([request('api/v5/settings', { signal }), execute('SHOW ALL', {}, { signal })]);
  return settings.map((setting) => ({ ...setting, value: items[0][setting.name] }));
}

/** A setting's description, in which backticks enclose code. */
const Description = ({ text }) => html`<p class="muted admin-description">${text.split('`').map((part, index) => (index % 2 ? html`<code>${part}</code>` : part))}</p>`;

function EditSetting({ setting, onChanged, onClose }) {
  const [text, setText] = useState(stringify(setting.value));
  async function save() {
    await execute(`ALTER SYSTEM SET ${quote(setting.name)} = :value`, { value: parseField('Value', text) });
    toast(`Changed ${setting.name}`);
    onChanged();
  }
  const entries = [
    ['Takes', setting.values],
    ['Default', html`<code><${JsonValue} value=${setting.default} /></code>`],
  ];
  return html`
    <${FormDialog} title=${setting.name} action="Save" onSubmit=${save} onClose=${onClose}>
      <${Description} text=${setting.description} />
      <${Properties} entries=${entries} />
      <${TextField} label="Value" hint="As JSON, so a string needs double quotes." mono required autofocus value=${text} onChange=${setText} />
    <//>
  `;
}

function Actions({ setting, onEdit, onChanged }) {
  if (setting.effect === 'start') return html`<${Badge} title="Set it with --parameter ${setting.name}=VALUE">Set at start<//>`;
  if (setting.effect === 'none') return html`<${Badge} title="It is accepted so that programs for Ditto can set it">No effect<//>`;
  function reset() {
    confirm({
      title: `Reset ${setting.name}?`,
      message: `The value ${stringify(setting.value)} gives way to that of the configuration, or else to the default ${stringify(setting.default)}.`,
      action: 'Reset',
      onConfirm: () => execute(`ALTER SYSTEM RESET ${quote(setting.name)}`).then(onChanged),
    });
  }
  return html`
    ${isChanged(setting) && html`<${Button} kind="ghost" small icon="refresh" label="Reset ${setting.name}" onClick=${reset} />`}
    <${Button} kind="ghost" small icon="edit" label="Edit ${setting.name}" onClick=${onEdit} />
  `;
}

export function Settings({ params: { search = '', show } }) {
  const [edited, setEdited] = useState(null);
  const settings = useLoad(loadSettings, []);
  const filter = FILTERS.find(({ id }) => id === show) ?? FILTERS[0];
  const wanted = search.trim().toLowerCase();
  const isFound = ({ name, description }) => name.includes(wanted.replaceAll(' ', '_')) || description.toLowerCase().includes(wanted);
  const shown = { ...settings, data: settings.data?.filter((setting) => filter.accepts(setting) && isFound(setting)) };
  const value = (setting) => html`
    <span class="row"><${JsonValue} value=${setting.value} />${isChanged(setting) && html`<${Badge} tone="accent">changed<//>`}</span>
  `;
  const actions = (setting) => html`<${Actions} setting=${setting} onEdit=${() => setEdited(setting)} onChanged=${settings.reload} />`;
  const columns = [
    { title: 'Setting', cell: ({ name, description }) => html`<strong class="mono">${name}</strong><${Description} text=${description} />` },
    { title: 'Value', class: 'mono', cell: value },
    { title: 'Actions', class: 'actions', cell: actions },
  ];
  const empty = html`<${Empty} icon="search" title="No setting matches" />`;
  const lifetime = identity().kind === 'server' ? 'survives a restart' : 'lasts until this peer stops';
  return html`
    <${Page} title="Settings" description="The system parameters of this database. A change applies at once, and ${lifetime}.">
      <div class="row">
        <${SearchField} class="grow" label="Search settings" value=${search} onChange=${(text) => setParams({ search: text })} />
        <${Segmented} label="Settings to show" items=${FILTERS} value=${filter.id} onChange=${(id) => setParams({ show: id })} />
      </div>
      <${ResourceTable} class="admin-settings" label="Settings" resource=${shown} columns=${columns} rowKey=${({ name }) => name} empty=${empty} />
      ${edited && html`<${EditSetting} setting=${edited} onChanged=${settings.reload} onClose=${() => setEdited(null)} />`}
    <//>
  `;
}
