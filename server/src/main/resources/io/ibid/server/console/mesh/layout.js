// Where the nodes stand. A node keeps its place once it has one, so the picture never moves under the reader. The layout is computed
// at once and not animated: new nodes start in a tree around the local node, and a short force simulation then untangles them.
import { forceCollide, forceLink, forceManyBody, forceSimulation } from 'd3-force';
import { neighboursOf } from './model.js';

const LINK_LENGTH = 250;
const NODE_RADIUS = 96;
const TICKS = 60;
/** More children than this fill a disc around their parent instead of a fan. */
const MOST_IN_FAN = 8;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));
const DOWNWARDS = Math.PI / 2;
/** A device that leaves finds its place again, until this many places are unused. */
const MOST_UNUSED_PLACES = 200;

/** @typedef {Map<string, {x: number, y: number}>} Places by peer key */

/** Where one of a parent's children starts. A chain below the root hangs straight down, which keeps small meshes narrow. */
function seat(parent, index, count) {
  if (count === 1 && Math.sin(parent.angle) > 0) return { x: parent.x, y: parent.y + LINK_LENGTH, angle: DOWNWARDS };
  const fanStep = parent.isRoot ? Math.min(1.45, (2 * Math.PI) / count) : Math.min(1, Math.PI / count);
  const isFan = count <= MOST_IN_FAN;
  const angle = parent.angle + (isFan ? ((count - 1) / 2 - index) * fanStep : index * GOLDEN_ANGLE);
  const distance = isFan ? LINK_LENGTH : Math.hypot(LINK_LENGTH, 1.15 * NODE_RADIUS * Math.sqrt(index));
  return { x: parent.x + distance * Math.cos(angle), y: parent.y + distance * Math.sin(angle), angle };
}

/** The bodies of the simulation, found breadth first. Those with a place are pinned to it. */
function seed(mesh, neighbours, places) {
  const bodies = new Map();
  const order = new Map([...mesh.nodes.keys()].map((key, index) => [key, index]));
  const add = (key, start) => {
    const place = places.get(key);
    bodies.set(key, { key, ...start, ...(place && { ...place, fx: place.x, fy: place.y }) });
    return bodies.get(key);
  };
  for (const root of mesh.nodes.keys()) {
    if (bodies.has(root)) continue;
    const origin = { x: 0, y: 0, angle: DOWNWARDS, isRoot: true };
    const queue = [add(root, bodies.size === 0 ? origin : seat(origin, bodies.size, Infinity))];
    for (const parent of queue) {
      const children = neighbours.get(parent.key).filter((key) => !bodies.has(key));
      children.sort((a, b) => order.get(a) - order.get(b));
      children.forEach((key, index) => queue.push(add(key, seat(parent, index, children.length))));
    }
  }
  return [...bodies.values()];
}

/**
 * Gives a place to each node that has none. Returns `places` itself if there is no such node.
 *
 * @param {Places} places
 * @returns {Places}
 */
export function arrange(mesh, places) {
  if ([...mesh.nodes.keys()].every((key) => places.has(key))) return places;
  const neighbours = neighboursOf(mesh.nodes.keys(), mesh.links);
  const bodies = seed(mesh, neighbours, places);
  // A hub pulls weakly, or it would crush its many neighbours together.
  const strength = ({ source, target }) => Math.max(neighbours.get(source.key).length, neighbours.get(target.key).length) ** -1.5;
  const springs = mesh.links.map(({ from, to }) => ({ source: from, target: to }));
  forceSimulation(bodies)
    .stop()
    .alphaDecay(1 - 0.01 ** (1 / TICKS))
    .force('links', forceLink(springs).id((body) => body.key).distance(LINK_LENGTH).strength(strength))
    .force('repulsion', forceManyBody().strength(-200).distanceMax(LINK_LENGTH))
    .force('overlap', forceCollide(NODE_RADIUS))
    .tick(TICKS);
  const kept = places.size > mesh.nodes.size + MOST_UNUSED_PLACES ? [] : places;
  return new Map([...kept, ...bodies.map(({ key, x, y }) => [key, { x: Math.round(x), y: Math.round(y) }])]);
}
