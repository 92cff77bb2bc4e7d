import { classes, html } from '../html.js';
import { stringify } from '../json.js';
import { can } from '../session.js';
import { Badge, Button, Icon, toastError } from '../ui/index.js';
import { seatNear } from './aircraft.js';
import { act, listNames } from './model.js';

const MENU = ['Coffee', 'Green tea', 'Water', 'Tomato juice', 'Pasta', 'Chicken', 'Pretzels', 'Ginger ale', 'Blanket'];

/** Returns a field of an order as a string. It may have any type, because DQL can write any value. */
const textOf = (value = '') => (typeof value === 'string' ? value : stringify(value));

function Order({ row: { order, isHere, isBehind }, attendant, crew }) {
  const [seat, item] = [textOf(order.seat), textOf(order.item)];
  const author = crew.find(({ name }) => name === order.takenBy);
  const serve = () => order.served || act(attendant.name, 'serve', { id: order._id }).catch(toastError);
  const remark = !isHere ? 'not here yet' : isBehind ? 'served elsewhere' : author?.name;
  return html`
    <li class=${classes('cabin-order', isHere ? 'here' : 'missing', isHere && order.served && 'served')} style=${{ '--crew': author?.colour }}>
      <span class="cabin-seat mono truncate">${seat}</span>
      <span class="cabin-item grow truncate">${item}</span>
      <span class="cabin-remark">${remark}</span>
      ${isHere &&
      html`
        <button type="button" title=${order.served ? 'Served' : 'Serve'} aria-label="Serve ${item} to ${seat}" aria-pressed=${Boolean(order.served)} disabled=${!can('admin')} onClick=${serve}>
          <${Icon} name="check" size=${12} />
        </button>
      `}
    </li>
  `;
}

/** Shows one peer's orders, and the peers that it reaches. Orders that only other peers have are drawn as gaps. */
export function Tablet({ attendant, crew }) {
  const { name, colour, position, hops, rows } = attendant;
  const behind = rows.filter((row) => row.isBehind).length;
  const direct = crew.filter(({ peerKey }) => hops[peerKey] === 1);
  const relayed = crew.filter(({ peerKey }) => hops[peerKey] > 1);
  const [tone, state] = behind > 0 ? ['warning', `${behind} behind`] : direct.length > 0 ? ['success', 'In sync'] : [undefined, 'No link'];
  const takeOrder = () => act(name, 'order', { seat: seatNear(position), item: MENU[Math.floor(Math.random() * MENU.length)] }).catch(toastError);
  return html`
    <section class="cabin-tablet" aria-label="Tablet of ${name}" style=${{ '--crew': colour }}>
      <header class="row"><h2>${name}</h2><${Badge} tone=${tone} dot>${state}<//></header>
      <dl>
        <dt>Direct</dt><dd>${listNames(direct) || 'nobody'}</dd>
        <dt>Relayed</dt><dd>${listNames(relayed) || 'nobody'}</dd>
      </dl>
      ${can('admin') && html`<${Button} icon="plus" label="Take an order as ${name}" onClick=${takeOrder}>Take an order<//>`}
      <ul tabindex="0" aria-label="Orders">${rows.map((row) => html`<${Order} key=${row.key} ...${{ row, attendant, crew }} />`)}</ul>
    </section>
  `;
}
