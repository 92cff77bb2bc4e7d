// Converts the responses of GET /api/v5/demo/cabin into the view's model. Only `ibid demo --radio` has these routes.
import { request } from '../api.js';
import { stringify } from '../json.js';

const PATH = 'api/v5/demo/cabin';

/** Fewer bytes than this between two responses are only a keepalive or an acknowledgement. */
const QUIET_BYTES = 80;

/** The most orders that the response has for one tablet. */
const SHOWN_ORDERS = 100;

const COLOURS = [1, 2, 3, 5].map((series) => `var(--series-${series})`);

/** @param {'move'|'order'|'serve'} action */
export const act = (name, action, body) => request(`${PATH}/${encodeURIComponent(name)}/${action}`, { body });

const isInRange = (cabin, a, b) => Math.hypot(a.position.x - b.position.x, a.position.y - b.position.y) <= cabin.rangeMetres;

export const listNames = (attendants) => new Intl.ListFormat('en-GB').format(attendants.map(({ name }) => name));

/** Returns the groups of attendants whose radios can relay orders to each other, largest first. */
export function groupsInRange(cabin) {
  let groups = [];
  for (const attendant of cabin.attendants) {
    const near = groups.filter((group) => group.some((other) => isInRange(cabin, attendant, other)));
    groups = [...groups.filter((group) => !near.includes(group)), [...near.flat(), attendant]];
  }
  return groups.sort((a, b) => b.length - a.length);
}

const toPosition = ({ x, y }) => ({ x: Number(x), y: Number(y) });

/**
 * Returns the newest orders that any tablet has. Each has `versions`, with one entry per tablet, which is undefined if
 * that tablet lacks the order.
 */
function allOrders(attendants) {
  const held = attendants.map(({ orders }) => new Map(orders.map((order) => [stringify(order._id), order])));
  const all = [...new Map(held.flatMap((orders) => [...orders]))].map(([key, order]) => ({ key, order, versions: held.map((orders) => orders.get(key)) }));
  return all.sort((a, b) => Number(b.order.takenAt) - Number(a.order.takenAt)).slice(0, SHOWN_ORDERS);
}

function rowsOf(orders, tablet) {
  return orders.map(({ key, order, versions }) => {
    const own = versions[tablet];
    return { key, order: own ?? order, isHere: Boolean(own), isBehind: !own || (!own.served && versions.some((other) => other?.served)) };
  });
}

/** Returns a function that loads the cabin. It remembers the byte counters, and counts in `bursts` how often each link has carried data. */
export function createCabinLoader() {
  const counters = new Map();
  function countBursts(link, bytes) {
    const last = counters.get(link) ?? { bytes, bursts: 0 };
    const bursts = last.bursts + (bytes - last.bytes > QUIET_BYTES ? 1 : 0);
    counters.set(link, { bytes, bursts });
    return bursts;
  }
  return async (signal) => {
    const requestedAtMs = performance.now();
    const response = await request(PATH, { signal });
    const orders = allOrders(response.attendants);
    const attendants = response.attendants.map((attendant, index) => ({
      ...attendant,
      colour: COLOURS[index],
      position: toPosition(attendant.position),
      station: toPosition(attendant.station),
      rows: rowsOf(orders, index),
      bursts: new Map(Object.entries(attendant.sent).map(([to, bytes]) => [to, countBursts(attendant.peerKey + to, bytes)])),
    }));
    return {
      requestedAtMs,
      attendants,
      rangeMetres: Number(response.rangeMetres),
      bytesPerSecond: response.bytesPerSecond,
      rearGalley: toPosition(response.rearGalley),
      isAgreed: new Set(attendants.map((attendant) => stringify(attendant.orders))).size === 1,
    };
  };
}
