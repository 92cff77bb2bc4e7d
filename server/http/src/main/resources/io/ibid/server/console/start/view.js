import { request } from '../api.js';
import { plural } from '../format.js';
import { useLoad, useQuery } from '../hooks.js';
import { html } from '../html.js';
import { href, setParams } from '../router.js';
import { can, identity } from '../session.js';
import { Badge, Button, CodeBlock, Loaded, Notice, Page, Select, Tabs } from '../ui/index.js';
import { curlCommand, peerCommand, SDKS } from './snippets.js';

const REFRESH_MS = 2000;

/** The provider that is shown to a key that may not list the providers. */
const ASSUMED_PROVIDER = { name: 'development', type: 'development', requiresToken: true };

const TOKEN_CLASSES = ['comment', 'string', 'keyword'];
const TOKENS = /(\/\/ .*)|("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')|\b(async|auto|await|class|const|defer|final|fn|for|foreach|from|fun|func|if|impl|import|let|new|public|return|static|struct|suspend|throws|try|use|using|val|var|void)\b/;

/** Splitting at a pattern with three groups yields plain text, and then a string or undefined for each group. */
function Code({ label, text }) {
  const parts = text.split(TOKENS).map((part, index) => (part && index % 4 > 0 ? html`<span class="start-${TOKEN_CLASSES[(index % 4) - 1]}">${part}</span>` : part));
  return html`<${CodeBlock} label=${label} text=${text}>${parts}<//>`;
}

function Step({ title, children }) {
  return html`<li><h2>${title}</h2>${children}</li>`;
}

function LoginHints({ target, caOption }) {
  const token = target.provider === null ? "the server's development token (--dev-token, by default in ~/.ibid/dev-token)" : `a token that the provider ${target.provider} accepts`;
  return html`
    ${target.needsToken && html`<p class="muted">First set the environment variable <code>TOKEN</code> to ${token}.</p>`}
    ${location.protocol === 'https:' &&
    html`<p class="muted">If the server uses its own CA, trust its ca.pem with <code>${caOption}</code>.</p>`}
  `;
}

function SdkSteps({ target, sdk }) {
  const { version } = identity();
  const needs = html`You need ${sdk.needs}.`;
  return html`
    ${sdk.install &&
    html`
      <${Step} title="Create a project in an empty folder">
        <p class="muted">${needs} <code>~/ibid-release</code> stands for the folder with the files of Ibid ${version}.</p>
        <${CodeBlock} label="Installation" text=${sdk.install(version)} />
      <//>
    `}
    <${Step} title="Save this as ${sdk.file}"><${Code} label=${sdk.file} text=${sdk.program(target)} /><//>
    <${Step} title="Run it">
      ${!sdk.install && html`<p class="muted">${needs}</p>`}
      <${LoginHints} target=${target} caOption=${sdk.caOption} />
      <${Code} label="Command" text=${sdk.run} />
      ${sdk.variant &&
      html`
        <details>
          <summary>${sdk.variant.title}</summary>
          <p class="muted">${sdk.variant.text}</p>
          <${CodeBlock} label=${sdk.variant.title} text=${sdk.variant.code(version)} />
        </details>
      `}
    <//>
  `;
}

function PeerSteps({ target }) {
  return html`
    <${Step} title="Start a peer that keeps a copy of the notes"><${LoginHints} target=${target} caOption="--ca" /><${Code} label="Command" text=${peerCommand(target)} /><//>
  `;
}

function HttpSteps({ target }) {
  return html`
    <${Step} title="Get a key">
      <p class="muted">Create an <a href=${href(['admin', 'keys'])}>API key</a> of the role write, and set the environment variable <code>KEY</code> to it.</p>
    <//>
    <${Step} title="Write a document">
      <${Code} label="Command" text=${curlCommand(target)} />
      <p class="muted">The <a href="openapi.json">OpenAPI document</a> describes every route.</p>
    <//>
  `;
}

const CLIENTS = [
  ...SDKS.map((sdk) => ({ ...sdk, steps: SdkSteps })),
  { id: 'peer', label: 'Command line', steps: PeerSteps },
  { id: 'http', label: 'HTTP', steps: HttpSteps },
];

/** Shows the first device and the first collection as they arrive. */
function Arrivals() {
  const devices = useQuery("SELECT COUNT(*) AS n FROM system:sync_peers WHERE status = 'Connected'", {}, { everyMs: REFRESH_MS }).data?.[0].n;
  const collections = useQuery('SELECT name FROM system:collections', {}, { everyMs: REFRESH_MS }).data;
  const arrival = (count, text, waiting, view) =>
    count > 0
      ? html`<${Button} href=${href([view])}><span class="start-dot" />${text}<//>`
      : count !== undefined && html`<${Badge} dot>${waiting}<//>`;
  return html`
    <div class="row" role="status">
      ${arrival(devices, `${plural(devices, 'device')} connected`, 'No device online', 'mesh')}
      ${arrival(collections?.length, plural(collections?.length, 'collection'), 'No documents yet', 'data')}
    </div>
  `;
}

function Guide({ providers, params }) {
  const client = CLIENTS.find(({ id }) => id === params.client) ?? CLIENTS[0];
  const provider = providers.find(({ name }) => name === params.provider) ?? providers[0] ?? ASSUMED_PROVIDER;
  const target = {
    url: location.origin + location.pathname.slice(0, -1),
    database: identity().database,
    provider: provider.type === 'development' ? null : provider.name,
    needsToken: provider.type !== 'development' || provider.requiresToken,
  };
  const logsIn = client.steps !== HttpSteps;
  return html`
    <div class="start-clients"><${Tabs} label="Kind of client" items=${CLIENTS} value=${client.id} onChange=${(id) => setParams({ client: id })} /></div>
    ${logsIn && providers.length === 0 &&
    html`<${Notice} tone="warning" title="No device can log in yet">Give this database a development token or a provider with ibid providers set.<//>`}
    ${logsIn && providers.length > 1 &&
    html`<${Select} class="start-provider" label="Login provider" options=${providers.map(({ name, type }) => ({ value: name, label: type === 'development' ? type : name }))} value=${provider.name} onChange=${(name) => setParams({ provider: name })} />`}
    <ol class="start-steps"><${client.steps} key=${client.id} target=${target} sdk=${client} /></ol>
  `;
}

export function StartView({ route }) {
  const providers = useLoad(async (signal) => (can('admin') ? (await request('api/v5/auth/providers', { signal })).providers : [ASSUMED_PROVIDER]), []);
  const { database, kind } = identity();
  return html`
    <${Page} title="Connect an app" description="This code is ready to run against the database ${database} of this ${kind}." actions=${html`<${Arrivals} />`}>
      <${Loaded} resource=${providers}>${(loaded) => html`<${Guide} providers=${loaded} params=${route.params} />`}<//>
    <//>
  `;
}
