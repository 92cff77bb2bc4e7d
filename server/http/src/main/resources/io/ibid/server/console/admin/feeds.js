import { useState } from 'preact/hooks';
import { request } from '../api.js';
import { formatBytes, formatCount, formatDuration, plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { can } from '../session.js';
import { Badge, Button, Checkbox, CodeBlock, confirm, Dialog, Empty, FormDialog, Notice, Page, Segmented, Select, TextField, toast } from '../ui/index.js';
import { Age, RemoveButton, ResourceTable } from './parts.js';

const PATH = 'api/v5/feeds';
const HOSTS_PATH = 'api/v5/feed-hosts';
const REFRESH_MS = 2000;

const SINKS = [
  { id: 'webhook', label: 'Webhook' },
  { id: 'kafka', label: 'Kafka' },
];

const RETENTIONS = Object.entries({ '16 MiB': 24, '256 MiB': 28, '1 GiB': 30, '16 GiB': 34 }).map(([label, power]) => ({ value: String(2 ** power), label }));

const STATES = {
  streaming: { tone: 'success', label: 'Streaming' },
  backfilling: { tone: 'accent', label: 'Backfilling' },
  failing: { tone: 'danger', label: 'Failing' },
};

/** Returns the request for a sink, without the fields that were left empty. */
function sinkRequest({ type, url, secret, topic, brokers }) {
  const fields = type === 'webhook' ? { url, secret } : { topic, brokers };
  return { type, ...Object.fromEntries(Object.entries(fields).filter(([, text]) => text)) };
}

/** The form of a sink. If `current`, the feed's present sink, is given, a field that is left empty keeps its value. */
function SinkFields({ sink, current, onChange }) {
  const keeps = current?.type === sink.type;
  const field = (name, placeholder) => ({
    value: sink[name] ?? '',
    placeholder: keeps ? 'Unchanged' : placeholder,
    onChange: (text) => onChange({ ...sink, [name]: text }),
  });
  const webhook = html`
    <${TextField} label="URL" type="url" required=${!keeps} ...${field('url', 'https://example.com/hook')} />
    <${TextField} label="Secret" hint="Base64. It signs each request." type="password" ...${field('secret', 'Generate one')} />
  `;
  const kafka = html`
    <${TextField} label="Topic" hint="It is created if it does not exist." required=${!keeps} ...${field('topic')} />
    <${TextField} label="Brokers" hint="In a cluster, leave this empty for its own brokers." ...${field('brokers', 'HOST:PORT')} />
  `;
  return html`
    <${Segmented} label="Sink" items=${SINKS} value=${sink.type} onChange=${(type) => onChange({ ...sink, type })} />
    ${sink.type === 'webhook' ? webhook : kafka}
  `;
}

function NewFeed({ onSaved, onClose }) {
  const [name, setName] = useState('');
  const [collection, setCollection] = useState('');
  const [condition, setCondition] = useState('');
  const [backfill, setBackfill] = useState(false);
  const [retention, setRetention] = useState(String(2 ** 30));
  const [sink, setSink] = useState({ type: 'webhook' });
  async function create() {
    const source = { collection: collection || null, condition: condition || null };
    onSaved(await request(PATH, { body: { name, ...source, backfill, retentionBytes: Number(retention), sink: sinkRequest(sink) } }));
  }
  return html`
    <${FormDialog} title="New feed" action="Create feed" onSubmit=${create} onClose=${onClose}>
      <${TextField} label="Name" required autofocus value=${name} onChange=${setName} />
      <${TextField} label="Collection" placeholder="All collections" value=${collection} onChange=${setCollection} />
      <${TextField} label="Condition" hint="Optional DQL, such as state = 'paid'." mono value=${condition} onChange=${setCondition} />
      <${Checkbox} label="Also send the existing documents" value=${backfill} onChange=${setBackfill} />
      <${Select} label="Retention" hint="If more than this waits for the sink, requeryRequired replaces it." options=${RETENTIONS} value=${retention} onChange=${setRetention} />
      <${SinkFields} sink=${sink} onChange=${setSink} />
    <//>
  `;
}

function ChangeSink({ feed, onSaved, onClose }) {
  const [sink, setSink] = useState({ type: feed.sink.type });
  const save = async () => onSaved(await request(`${PATH}/${encodeURIComponent(feed.name)}/sink`, { body: sinkRequest(sink) }));
  return html`
    <${FormDialog} title="The sink of ${feed.name}" action="Save sink" onSubmit=${save} onClose=${onClose}>
      <${SinkFields} sink=${sink} current=${feed.sink} onChange=${setSink} />
    <//>
  `;
}

function Secret({ feed, onClose }) {
  return html`
    <${Dialog} title="The secret of ${feed.name}" onClose=${onClose} footer=${html`<${Button} kind="primary" onClick=${onClose}>Done<//>`}>
      <${Notice} tone="warning">Copy this secret now. Your webhook needs it to verify requests, and it is not shown again.<//>
      <${CodeBlock} label="Signing secret" text=${feed.secret} />
    <//>
  `;
}

function State({ feed }) {
  const { tone, label } = STATES[feed.state];
  return html`<${Badge} tone=${tone} dot>${label}<//>`;
}

function lag({ lagEvents, lagBytes, lagSeconds }) {
  return Number(lagEvents) === 0 ? 'none' : `${plural(lagEvents, 'event')}, ${formatBytes(lagBytes)}, ${formatDuration(1000 * lagSeconds)}`;
}

function Failure({ feed, onSkipped }) {
  const event = feed.failedEvent;
  async function skip() {
    await request(`${PATH}/${encodeURIComponent(feed.name)}/skip`, { body: { sequence: event.sequence } });
    toast(`Skipped one event of ${feed.name}`);
    onSkipped();
  }
  function ask() {
    const subject = event.collection ? `the change of ${stringify(event._id)} in ${event.collection}` : 'requeryRequired';
    const message = `The sink will never get ${subject} with txnId ${event.txnId}. The later events are kept.`;
    return confirm({ title: `Skip one event of ${feed.name}?`, message, action: 'Skip event', onConfirm: skip });
  }
  return html`
    <${Notice} tone="danger" title="${feed.name} is not delivered">
      <p>It began to fail <${Age} time=${feed.failingSince} />, and is retried: ${feed.error}.</p>
      ${event && html`<${Button} small onClick=${ask}>Skip this event<//>`}
    <//>
  `;
}

function AllowedHosts({ hosts, onSaved, onClose }) {
  const [text, setText] = useState(hosts.join(', '));
  async function save() {
    await request(HOSTS_PATH, { body: { hosts: text.split(/[\s,]+/).filter(Boolean) } });
    onSaved();
  }
  return html`
    <${FormDialog} title="Where feeds may send" action="Save hosts" onSubmit=${save} onClose=${onClose}>
      <${TextField} label="Hosts" hint="HOST, HOST:PORT or *.DOMAIN, with commas. * allows all, and an empty list none." mono autofocus value=${text} onChange=${setText} />
    <//>
  `;
}

export function Feeds() {
  const [isCreating, setCreating] = useState(false);
  const [edited, setEdited] = useState(null);
  const [generated, setGenerated] = useState(null);
  const feeds = useLoad(async (signal) => (await request(PATH, { signal })).feeds, [], { everyMs: REFRESH_MS });
  const [isLimiting, setLimiting] = useState(false);
  const allowed = useLoad(async (signal) => (await request(HOSTS_PATH, { signal })).hosts, []);
  const hosts = allowed.data;

  function showSaved(feed) {
    if (feed.secret) setGenerated(feed);
    else toast(`Saved the feed ${feed.name}`);
    feeds.reload();
  }
  const actions = (feed) => html`
    <${Button} kind="ghost" small icon="edit" label="Change the sink of ${feed.name}" onClick=${() => setEdited(feed)} />
    <${RemoveButton}
      label="Delete ${feed.name}"
      title="Delete the feed ${feed.name}?"
      message="Its undelivered events are discarded. This cannot be undone."
      action="Delete feed"
      done="Deleted the feed ${feed.name}"
      onConfirm=${() => request(`${PATH}/${encodeURIComponent(feed.name)}`, { method: 'DELETE' })}
      onRemoved=${feeds.reload}
    />
  `;
  const columns = [
    { title: 'Name', cell: ({ name }) => html`<strong>${name}</strong>` },
    { title: 'Documents', class: 'mono', cell: ({ collection, condition }) => (condition ? `${collection} WHERE ${condition}` : (collection ?? 'all')) },
    { title: 'Sink', class: 'muted', cell: ({ sink }) => sink.origin ?? `topic ${sink.topic}` },
    { title: 'State', cell: (feed) => html`<${State} feed=${feed} />` },
    { title: 'Lag', class: 'muted nowrap', cell: lag },
    { title: 'Delivered', class: 'number', cell: ({ deliveredEvents }) => formatCount(deliveredEvents) },
    { title: 'Dropped', class: 'number', cell: ({ droppedEvents }) => formatCount(droppedEvents) },
    { title: 'Actions', class: 'actions', cell: actions },
  ];
  const empty = html`<${Empty} icon="plug" title="No feeds yet">A feed tells your other systems about each change, with the old and the new document.<//>`;
  return html`
    <${Page}
      title="Change feeds"
      description="Each feed sends changes to a webhook or a Kafka topic, at least once and in order for each document."
      actions=${html`
        ${hosts && can('operator') && html`<${Button} onClick=${() => setLimiting(true)}>Allowed hosts<//>`}
        <${Button} kind="primary" icon="plus" onClick=${() => setCreating(true)}>New feed<//>
      `}
    >
      ${hosts && !hosts.includes('*') && html`<${Notice}>The operator lets these feeds send ${hosts.length > 0 ? `only to ${hosts.join(', ')}` : 'to no host'}.<//>`}
      ${feeds.data?.filter(({ error }) => error).map((feed) => html`<${Failure} key=${feed.name} feed=${feed} onSkipped=${feeds.reload} />`)}
      <${ResourceTable} label="Change feeds" resource=${feeds} columns=${columns} rowKey=${({ name }) => name} empty=${empty} />
      ${isCreating && html`<${NewFeed} onSaved=${showSaved} onClose=${() => setCreating(false)} />`}
      ${isLimiting && html`<${AllowedHosts} hosts=${hosts} onSaved=${allowed.reload} onClose=${() => setLimiting(false)} />`}
      ${edited && html`<${ChangeSink} feed=${edited} onSaved=${showSaved} onClose=${() => setEdited(null)} />`}
      ${generated && !isCreating && !edited && html`<${Secret} feed=${generated} onClose=${() => setGenerated(null)} />`}
    <//>
  `;
}
