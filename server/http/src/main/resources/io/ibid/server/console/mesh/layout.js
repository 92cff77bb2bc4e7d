// Positions the nodes. A node keeps its position once it has one, so the picture never moves while it is being read.
// The layout is computed at once and not animated: new nodes start next to a neighbour, and a short force simulation
// then untangles them.
import { forceCollide, forceLink, forceManyBody, forceSimulation } from 'd3-force';
import { quadtree } from 'd3-quadtree';
import { neighboursOf } from './model.js';

const LINK_LENGTH = 250;
const NODE_RADIUS = 96;
const SPACING = 1.8 * NODE_RADIUS;
const DISC_STEP = 1.4 * NODE_RADIUS;
const TICKS = 60;
/** More children than this fill a disc around their parent instead of a fan. */
const MOST_IN_FAN = 8;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));
const DOWNWARDS = Math.PI / 2;
/** The most positions that are kept for devices that have left, so that they return to the same place. */
const MOST_UNUSED_PLACES = 200;

/** @typedef {Map<string, {x: number, y: number}>} Places by peer key */

const away = (centre, angle, distance) => ({ x: centre.x + distance * Math.cos(angle), y: centre.y + distance * Math.sin(angle), angle });

/** Returns a position on a sunflower spiral, which fills a disc evenly. */
const seatInDisc = (centre, index) => away(centre, centre.angle + (index + 1) * GOLDEN_ANGLE, Math.hypot(LINK_LENGTH, DISC_STEP * Math.sqrt(index)));

/**
 * Returns a position in a fan around the parent. A chain below the root hangs straight down, which keeps small meshes
 * narrow.
 */
function seatInFan(parent, index, count) {
  if (count === 1 && Math.sin(parent.angle) > 0) return away(parent, DOWNWARDS, LINK_LENGTH);
  const step = parent.isRoot ? Math.min(1.45, (2 * Math.PI) / count) : Math.min(1, Math.PI / count);
  return away(parent, parent.angle + ((count - 1) / 2 - index) * step, LINK_LENGTH);
}

/**
 * Returns the bodies of the simulation. A node with a position is pinned to it, and the others take a free position
 * near their parent.
 */
function seed(mesh, neighbours, places) {
  const bodies = new Map();
  const order = new Map([...mesh.nodes.keys()].map((key, index) => [key, index]));
  const taken = quadtree([...places.values()], (place) => place.x, (place) => place.y);

  function add(key, parent, wish) {
    const place = places.get(key);
    let seat = wish;
    for (let index = 0; !place && taken.find(seat.x, seat.y, SPACING); index++) seat = seatInDisc(parent, index);
    if (!place) taken.add(seat);
    bodies.set(key, { key, ...seat, ...(place && { ...place, fx: place.x, fy: place.y }) });
    return bodies.get(key);
  }

  /**
   * Adds all nodes that `start` reaches, breadth first. Around a hub it adds one branch after the other, so that each
   * stays together.
   */
  function grow(start, isInDisc) {
    const queue = [start];
    for (const parent of queue) {
      const children = neighbours.get(parent.key).filter((key) => !bodies.has(key));
      children.sort((a, b) => order.get(a) - order.get(b));
      if (children.length > MOST_IN_FAN) {
        const before = bodies.size;
        children.forEach((key) => bodies.has(key) || grow(add(key, parent, seatInDisc(parent, bodies.size - before)), true));
      } else {
        const wish = (index) => (isInDisc ? seatInDisc(parent, index) : seatInFan(parent, index, children.length));
        queue.push(...children.map((key, index) => add(key, parent, wish(index))));
      }
    }
  }

  const origin = { x: 0, y: 0, angle: DOWNWARDS, isRoot: true };
  for (const key of mesh.nodes.keys()) {
    if (!bodies.has(key)) grow(add(key, origin, origin), false);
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
