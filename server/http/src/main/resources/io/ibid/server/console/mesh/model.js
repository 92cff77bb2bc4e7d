// Converts the responses of GET /api/v5/mesh, and in the demo those of GET /api/v5/demo, into the view's model.
import { request } from '../api.js';

/**
 * A node of the response, with a `name` that is never empty and tells it from the others.
 *
 * @typedef {object} Node
 * @property {string} peerKey
 * @property {string} name
 * @property {string} [keyStart] the end of `name`, if another node would have the same one
 * @property {'server'|'device'} role
 * @property {'self'|'connected'|'relayed'|'offline'} status as the process that serves the console sees it
 * @property {?object} sync the peer's row of system:sync_peers
 */

/**
 * @typedef {object} Link
 * @property {string} id
 * @property {string} from
 * @property {string} to
 * @property {'up'|'down'|'cut'|'reconnecting'} state the last two only in the demo
 * @property {string} [transport]
 * @property {{commits: number, documents?: number}} [lag] how far `to` is behind `from`
 * @property {number} [sent] bytes from `from` to `to`; absent if nobody here counts them
 * @property {number} [received]
 * @property {{sent: number, received: number}} [rate] bytes per second since the previous response
 * @property {string} [cable] the link's id in the routes of the demo
 */

/** @typedef {{self: string, nodes: Map<string, Node>, links: Link[], demo?: object}} Mesh `nodes` is sorted by name, after the local node and servers */

/** Fewer bytes than this between two responses are only a keepalive, and are not shown as traffic. */
const KEEPALIVE_BYTES = 48;

/**
 * How many characters of a key distinguish nodes with the same name. The first three characters of all keys are nearly
 * the same.
 */
const KEY_START_LENGTH = 8;

const pairId = ({ from, to }) => [from, to].sort().join(':');
const collator = new Intl.Collator('en', { numeric: true });
const rank = (node) => (node.status === 'self' ? 0 : node.role === 'server' ? 1 : 2);

export const shortKey = (peerKey) => `${peerKey.slice(0, 10)}…`;

/** A program that leaves within a second has not reported its name, but its login is known. */
function ownName({ deviceName, role, status, userID, peerKey }) {
  if (deviceName) return deviceName;
  if (role === 'server') return 'Server';
  return status === 'offline' && userID ? `Device of ${userID}` : shortKey(peerKey);
}

/** @returns {Map<string, Node>} */
export function nodesOf(response, demo) {
  const nodes = new Map(response.nodes.map((node) => [node.peerKey, node]));
  for (const { peerKey, name } of demo?.peers ?? []) {
    nodes.set(peerKey, { peerKey, role: 'device', status: 'offline', ...nodes.get(peerKey), deviceName: name });
  }
  const named = [...Map.groupBy(nodes.values(), ownName)].flatMap(([name, namesakes]) =>
    namesakes.map((node) => {
      const keyStart = namesakes.length > 1 ? node.peerKey.slice(0, KEY_START_LENGTH) : undefined;
      return { ...node, keyStart, name: keyStart ? `${name} ${keyStart}` : name };
    }),
  );
  named.sort((a, b) => rank(a) - rank(b) || collator.compare(a.name, b.name) || collator.compare(a.peerKey, b.peerKey));
  return new Map(named.map((node) => [node.peerKey, node]));
}

/**
 * Returns the link for a cable of the demo. The demo's state of a cable wins over the server's, because the server sees
 * nothing behind a cut.
 */
function linkOfCable(cable, reported) {
  const state = cable.cut ? 'cut' : cable.connected ? 'up' : 'reconnecting';
  const { from = cable.from, to = cable.to, lag } = reported ?? {};
  const [sent, received] = from === cable.from ? [cable.sent, cable.received] : [cable.received, cable.sent];
  return { from, to, lag, sent, received, state, transport: 'tcp', cable: cable.id };
}

function linksOf(response, nodes, demo) {
  const links = new Map();
  for (const { peerKey, status, sync } of nodes.values()) {
    const link = { from: response.self, to: peerKey, lag: sync?.lag, state: 'down' };
    if (status === 'offline' && sync) links.set(pairId(link), link);
  }
  for (const link of response.links) {
    if (nodes.has(link.from) && nodes.has(link.to)) links.set(pairId(link), { ...link, state: 'up' });
  }
  for (const cable of demo?.links ?? []) links.set(pairId(cable), linkOfCable(cable, links.get(pairId(cable))));
  return [...links].map(([id, link]) => ({ ...link, id }));
}

function withRate(link, before, seconds) {
  if (link.state !== 'up' || link.sent === undefined || before?.sent === undefined || before.from !== link.from) return link;
  const rateOf = (bytes) => (bytes > KEEPALIVE_BYTES ? bytes / seconds : 0);
  return { ...link, rate: { sent: rateOf(link.sent - before.sent), received: rateOf(link.received - before.received) } };
}

/** Returns a function that loads the {@link Mesh}. It remembers the previous byte counters, to measure the traffic. */
export function createMeshLoader() {
  let previous = { links: new Map(), atMs: 0 };
  return async (signal) => {
    const response = await request('api/v5/mesh', { signal });
    const isDemo = response.nodes.some((node) => node.status === 'self' && node.role === 'server' && node.peerMetadata.demo === true);
    const demo = isDemo ? await request('api/v5/demo', { signal }) : undefined;
    const atMs = performance.now();
    const nodes = nodesOf(response, demo);
    const links = linksOf(response, nodes, demo).map((link) => withRate(link, previous.links.get(link.id), (atMs - previous.atMs) / 1000));
    previous = { links: new Map(links.map((link) => [link.id, link])), atMs };
    return { self: response.self, nodes, links, demo };
  };
}

/** Bytes per second in both directions; 0 if the link is quiet or not measured. */
export const totalRate = ({ rate }) => (rate ? rate.sent + rate.received : 0);

/** Whether the search text occurs in the node's name, key or user. */
export function matches(node, search) {
  const needle = search.trim().toLowerCase();
  return [node.name, node.userID].some((text) => text?.toLowerCase().includes(needle)) || node.peerKey.toLowerCase().startsWith(needle);
}

/** Returns, for each of the keys, the keys at the other ends of its links. */
export function neighboursOf(keys, links) {
  const neighbours = new Map([...keys].map((key) => [key, []]));
  for (const { from, to } of links) {
    neighbours.get(from).push(to);
    neighbours.get(to).push(from);
  }
  return neighbours;
}
