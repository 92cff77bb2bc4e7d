// A user's sets and rules, and which of them cover a document. The address holds the question, so that it can be linked.
import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { formatCount, plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { deviceHref } from '../mesh/labels.js';
import { setParams } from '../router.js';
import { identity } from '../session.js';
import { Badge, Button, Card, Empty, ErrorNotice, JsonValue, Loaded, Notice, Page, Table, TextField } from '../ui/index.js';
import { Age } from './parts.js';

const PARAMETERS = ['user', 'collection', 'id', 'claims', 'provider', 'peerKey'];
const TONES = { valid: 'success', possible: 'accent', expired: 'warning', revoked: 'danger', failing: 'danger' };
const CHARACTERS_SHOWN = 200;

const queryOf = (params) => String(new URLSearchParams(PARAMETERS.filter((name) => params[name]).map((name) => [name, params[name]])));

function LongText({ text }) {
  const [isOpen, setOpen] = useState(false);
  if (isOpen || text.length <= CHARACTERS_SHOWN) return text;
  return html`${text.slice(0, CHARACTERS_SHOWN)}… <button type="button" class="json-more" onClick=${() => setOpen(true)}>Show all</button>`;
}

function SetSize({ set: { count, inCredential, isTruncated, skipped } }) {
  return html`
    <div class="row">
      ${count === undefined ? 'Unknown' : plural(count, 'value')}
      ${inCredential < count && html`<${Badge} title="Neighbours honour only these values.">${formatCount(inCredential)} in the credential<//>`}
      ${isTruncated && html`<${Badge} tone="warning" title="The further values give this login no access.">Truncated<//>`}
      ${skipped > 0 && html`<${Badge} tone="warning" title="No rule can hold these values.">${formatCount(skipped)} skipped<//>`}
    </div>
  `;
}

const SETS = [
  { title: 'Set', class: 'mono nowrap', cell: ({ name }) => name },
  { title: 'Query', class: 'mono', cell: ({ query }) => query },
  { title: 'Values', class: 'mono', cell: ({ values }) => values && html`<${LongText} text=${stringify(values)} />` },
  { title: 'Size', class: 'nowrap', cell: (set) => html`<${SetSize} set=${set} />` },
];

const RULES = [
  { title: 'Access', class: 'nowrap', cell: ({ access }) => access },
  { title: 'Collection', class: 'mono nowrap', cell: ({ collection }) => collection ?? html`<${Badge}>All<//>` },
  { title: 'Rule', class: 'mono', cell: ({ rule }) => html`<${LongText} text=${rule} />` },
];
const FILLED = { title: 'With its sets', class: 'mono', cell: ({ filled = '' }) => html`<${LongText} text=${filled} />` };
const HOLDS = { title: 'Holds', class: 'nowrap', cell: ({ holds }) => (holds ? html`<${Badge} tone="success">Yes<//>` : 'No') };

const DEVICES = [
  { title: 'Device', class: 'mono', cell: ({ peerKey, isConnected }) => (isConnected ? html`<a href=${deviceHref(peerKey)}>${peerKey}</a>` : peerKey) },
  { title: 'Connected', class: 'nowrap', cell: ({ isConnected }) => (isConnected ? 'Yes' : 'No') },
  { title: 'Logged in', class: 'muted nowrap', cell: ({ issuedAt }) => html`<${Age} time=${issuedAt} />` },
  { title: 'Expires', class: 'muted nowrap', cell: ({ expiresAt }) => html`<${Age} time=${expiresAt} />` },
];

function Verdict({ access, verdict: { isAllowed, reason } }) {
  return html`<${Notice} tone=${isAllowed ? 'success' : 'warning'} title=${`${isAllowed ? 'May' : 'May not'} ${access}`}>${reason}<//>`;
}

function Login({ login: { provider, state, note, read, write, sets, rules, devices } }) {
  const hasField = (name) => rules.some((rule) => name in rule);
  const columns = [...RULES, sets.length > 0 && hasField('filled') && FILLED, hasField('holds') && HOLDS].filter(Boolean);
  const notices = sets.flatMap(({ notes = [] }) => notes.map((text) => html`<${Notice} tone="warning">${text}<//>`));
  const badge = html`<${Badge} tone=${TONES[state]} dot>${state}<//>`;
  return html`
    <${Card} class="admin-login" title=${provider ? `Login by ${provider}` : 'Login'} description=${note} actions=${badge} flush>
      ${read && html`<div class="card-body admin-verdicts"><${Verdict} access="read" verdict=${read} /><${Verdict} access="write" verdict=${write} /></div>`}
      <${Table} label="Rules" columns=${columns} rows=${rules} empty=${html`<p class="card-body muted">No rules.</p>`} />
      ${sets.length > 0 && html`<${Table} label="Sets" columns=${SETS} rows=${sets} />`}
      ${notices.length > 0 && html`<div class="card-body admin-verdicts">${notices}</div>`}
      ${devices.length > 0 && html`<${Table} label="Devices" columns=${DEVICES} rows=${devices} />`}
    <//>
  `;
}

function Report({ report: { document: asked, logins, warnings } }) {
  return html`
    ${warnings.map((warning) => html`<${Notice} tone="warning">${warning[0].toUpperCase()}${warning.slice(1)}.<//>`)}
    ${asked?.exists === false &&
    html`<${Notice}>The server has no document <${JsonValue} value=${asked.id} /> in <bdi>${asked.collection}</bdi>. The rules decide by the id alone.<//>`}
    ${logins.map((login) => html`<${Login} login=${login} />`)}
  `;
}

function Answer({ resource }) {
  if (resource.error?.status === 400) return html`<${ErrorNotice} error=${resource.error} />`;
  const hint = html`<${Empty} icon="user" title="Enter a user id">Add a collection and an id to check one document.<//>`;
  return html`<${Loaded} resource=${resource}>${(report) => (report ? html`<${Report} report=${report} />` : hint)}<//>`;
}

function Question({ params, onRepeat }) {
  // An edit belongs to the address at which it was made, so the back button restores the fields.
  const [edit, setEdit] = useState();
  const draft = edit?.params === params ? edit.draft : params;
  const field = (name) => ({ value: draft[name] ?? '', onChange: (value) => setEdit({ params, draft: { ...draft, [name]: value } }) });
  function submit(event) {
    event.preventDefault();
    if (queryOf(draft) === queryOf(params)) onRepeat();
    else setParams(draft, { replace: false });
  }
  return html`
    <form class="admin-question" onSubmit=${submit}>
      <${TextField} label="User id" required ...${field('user')} />
      <${TextField} label="Collection" placeholder="Optional" mono required=${Boolean(draft.id)} ...${field('collection')} />
      <${TextField} label="Document id" placeholder="A string or JSON" mono ...${field('id')} />
      <${TextField} label="OIDC claims" placeholder="Optional JSON" mono ...${field('claims')} />
      <${Button} kind="primary" type="submit">Check<//>
    </form>
  `;
}

export function Permissions({ params }) {
  const query = queryOf(params);
  const report = useLoad(async (signal) => (params.user ? request(`api/v5/auth/permissions?${query}`, { signal }) : null), [query]);
  return html`
    <${Page} title="Permissions" description="What a user may read and write at this moment, and by which rule.">
      ${identity().kind === 'server'
        ? html`<${Question} params=${params} onRepeat=${report.reload} /><${Answer} resource=${report} />`
        : html`<${Empty} icon="user" title="Only a server knows the permissions of users" />`}
    <//>
  `;
}
