import { request } from '../api.js';
import { formatCount, plural } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { Badge, Card, CodeBlock, Empty, Loaded, Notice, Page, Properties, Stat, Table } from '../ui/index.js';

const REFRESH_MS = 2000;

const ROLES = {
  leader: { title: 'Leader', tone: 'accent' },
  follower: { title: 'Follower', tone: 'success' },
  'catching-up': { title: 'Catching up', tone: 'warning' },
  diverged: { title: 'Diverged', tone: 'danger' },
  failed: { title: 'Failed', tone: 'danger' },
};

function SingleServer() {
  return html`
    <${Card} flush><${Empty} icon="server" title="This server is not in a cluster">A cluster loses no write when one of its servers fails.<//><//>
    <${Card} title="Form a cluster" description="Start each server with the same brokers and the same key file. This one joins with its data.">
      <${CodeBlock} label="Options of a cluster" text="--kafka HOST:PORT --cluster-key FILE --object-store FOLDER" />
    <//>
  `;
}

function Servers({ servers }) {
  const status = ({ error }) =>
    error === null ? html`<${Badge} tone="success" dot>Up<//>` : html`<${Badge} tone="danger" dot>Unreachable<//> <span class="muted">${error}</span>`;
  const columns = [
    { title: 'Server', cell: ({ name, self }) => html`<span class="row"><strong>${name}</strong>${self && html`<${Badge}>this server<//>`}</span>` },
    { title: 'URL', class: 'mono nowrap', cell: ({ url }) => url },
    { title: 'Version', class: 'nowrap', cell: ({ version }) => version },
    { title: 'Leads', cell: ({ leads }) => (leads.length > 0 ? leads.join(', ') : html`<span class="muted">nothing</span>`) },
    { title: 'Status', cell: status },
  ];
  return html`<${Card} flush title="Servers"><${Table} label="Servers" columns=${columns} rows=${servers} rowKey=${({ address }) => address} /><//>`;
}

function Replicas({ databases, servers }) {
  const rows = databases.flatMap(({ id, replicas }) =>
    replicas.toSorted((a, b) => (b.role === 'leader') - (a.role === 'leader')).map((replica) => ({ id, ...replica })),
  );
  // Servers on one machine have the same name unless they are given one.
  const server = ({ server: address }) => {
    const { name = '', url = address } = servers.find((each) => each.address === address) ?? {};
    return html`${name} <span class="muted mono">${url}</span>`;
  };
  const columns = [
    { title: 'Database', cell: ({ id }) => html`<strong>${id}</strong>` },
    { title: 'Server', class: 'nowrap', cell: server },
    { title: 'Role', cell: ({ role, error }) => html`<${Badge} tone=${ROLES[role]?.tone} dot>${ROLES[role]?.title ?? role}<//> <span class="muted">${error}</span>` },
    { title: 'Lag', class: 'number nowrap', cell: ({ lag }) => plural(lag, 'record') },
  ];
  return html`
    <${Card} flush title="Replicas" description="The lag is the part of the log that a server has yet to apply.">
      <${Table} label="Replicas" columns=${columns} rows=${rows} rowKey=${(row) => `${row.id} ${row.server}`} />
    <//>
  `;
}

function Overview({ id, kafka, objectStore, warnings, servers, databases }) {
  const leaderless = databases.filter(({ leader }) => leader === null).map((database) => database.id);
  const unreachable = servers.filter(({ error }) => error !== null);
  const largestLag = Math.max(0, ...databases.flatMap(({ replicas }) => replicas.map(({ lag }) => Number(lag))));
  const facts = [
    ['Cluster id', id],
    ['Kafka', kafka.brokers],
    ['Object store', objectStore ?? 'none'],
  ];
  return html`
    ${kafka.error !== null && html`<${Notice} tone="danger" title="Kafka does not respond">${kafka.error}<//>`}
    ${leaderless.length > 0 && html`<${Notice} tone="danger" title="No leader for ${leaderless.join(', ')}">Requests wait, and devices keep their changes.<//>`}
    ${warnings.map((warning) => html`<${Notice} tone="warning">${warning}<//>`)}
    <div class="stats">
      <${Stat} label="Servers" value=${formatCount(servers.length)} detail="${formatCount(unreachable.length)} unreachable" />
      <${Stat} label="Databases" value=${formatCount(databases.length)} detail="${formatCount(leaderless.length)} without a leader" />
      <${Stat} label="Largest lag" value=${formatCount(largestLag)} detail="records" />
    </div>
    <${Servers} servers=${servers} />
    <${Replicas} databases=${databases} servers=${servers} />
    <${Card} title="Configuration"><${Properties} entries=${facts} /><//>
  `;
}

export function Cluster() {
  const resource = useLoad((signal) => request('api/v5/cluster', { signal }), [], { everyMs: REFRESH_MS });
  return html`
    <${Page} title="Cluster" description="One server leads each database. The others follow its log, and forward requests and devices to it.">
      <${Loaded} resource=${resource}>${(cluster) => (cluster.id === null ? html`<${SingleServer} />` : html`<${Overview} ...${cluster} />`)}<//>
    <//>
  `;
}
