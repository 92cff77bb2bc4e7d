// The hold of a restored server: a banner on every view, and the card that shows what a release brings back.
import { useEffect } from 'preact/hooks';
import { request } from '../api.js';
import { formatTime } from '../format.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { stringify } from '../json.js';
import { href } from '../router.js';
import { createStore, useStore } from '../store.js';
import { Button, Card, confirm, Icon, Table, toast } from '../ui/index.js';

const PATH = 'api/v5/auth/hold';
const REFRESH_MS = 10_000;

const LOGINS = { all: 'Every login, also one whose revocation the restore has lost', withSets: 'The logins with sets' };

/** The server's last description of the hold, or null. */
const lastHold = createStore(null);

const COLUMNS = [
  { title: 'Held', class: 'nowrap', cell: ([kind]) => kind },
  { title: 'Name', cell: ([, name]) => name },
  { title: 'Destination', class: 'mono', cell: ([, , destination]) => destination?.origin ?? stringify(destination) },
];

const heldItems = ({ feeds, connectors, upstream, keys, logins, memberships }) => [
  ...feeds.map(({ name, destination }) => ['Change feed', name, destination]),
  ...connectors.map(({ name, destination }) => ['Connector', name, destination]),
  ...upstream.map((address) => ['Upstream', address]),
  ...keys.map((name) => ['API key', name]),
  ...(LOGINS[logins] ? [['Logins', LOGINS[logins]]] : []),
  ...memberships.map((collection) => ['Memberships', `Those in the collection ${collection}`]),
];

function release({ query = '', ...question }) {
  async function onConfirm() {
    lastHold.set(await request(PATH + query, { method: 'DELETE' }));
    toast('Released');
  }
  return confirm({ ...question, action: 'Release', onConfirm });
}

const ONLY_DESTINATIONS = {
  query: '?only=destinations',
  title: 'Release the feeds and connectors?',
  message: 'They write to their destinations again, so the original server must be gone. Keys and logins stay held.',
};
const EVERYTHING = {
  title: 'Release this database?',
  message: 'Everything that is listed works again. The original server must be gone, and you must have repeated the lost revocations and removals.',
};

export function HoldCard() {
  const hold = useStore(lastHold);
  if (!hold?.isHeld) return null;
  const hasBoth = hold.feeds.length + hold.connectors.length > 0 && hold.logins !== 'none';
  const actions = html`
    ${hasBoth && html`<${Button} onClick=${() => release(ONLY_DESTINATIONS)}>Release feeds and connectors<//>`}
    <${Button} kind="primary" onClick=${() => release(EVERYTHING)}>Release all<//>
  `;
  const empty = html`<p class="card-body muted">No feed, connector, key or login is held.</p>`;
  return html`
    <${Card} title="Held since the restore at ${formatTime(hold.since)}" description="A release brings these back. Leave a test copy held." actions=${actions} flush>
      <${Table} label="What a release brings back" columns=${COLUMNS} rows=${heldItems(hold)} empty=${empty} />
    <//>
  `;
}

/** Follows the hold for the card too. Only a restore begins one, so a database that is not held is asked once. */
export function HoldBanner() {
  const isHeld = useStore(lastHold)?.isHeld;
  const { data } = useLoad((signal) => request(PATH, { signal }), [isHeld], { everyMs: isHeld ? REFRESH_MS : undefined });
  useEffect(() => {
    if (data) lastHold.set(data);
  }, [data]);
  if (!isHeld) return null;
  return html`
    <div class="banner" role="status">
      <${Icon} name="pause" /><span>This database was restored, and is held. <a href=${href(['admin', 'backup'])}>Review and release it</a></span>
    </div>
  `;
}
