// Panning, zooming and dragging in the graph. It writes to the DOM directly, so that a gesture renders no component.
import { drag } from 'd3-drag';
import { select } from 'd3-selection';
import { zoom, zoomIdentity, zoomTransform } from 'd3-zoom';

const SCALE_RANGE = [0.04, 2];
const LARGEST_FITTED_SCALE = 1.15;
/** Below this scale text is unreadable, and nodes become dots. */
const FAR_SCALE = 0.4;
/** The margin around the centres of the outermost nodes, which leaves space for their cards. */
const MARGIN = { x: 100, y: 90 };
/** Pixels at the bottom of the viewport that the legend covers. */
const LEGEND_HEIGHT = 40;

/**
 * @param {HTMLElement} viewport gets the gestures
 * @param {HTMLElement} world is moved and scaled inside it
 * @param {function(string, {x: number, y: number})} onDrag a node was dragged by that distance
 */
export function createCamera(viewport, world, onDrag) {
  const selection = select(viewport);
  /** The positions that stay in view when the window is resized; null once the user has moved the camera. */
  let followed = null;

  const zooming = zoom()
    .scaleExtent(SCALE_RANGE)
    .clickDistance(4)
    .on('zoom', ({ transform: { x, y, k }, sourceEvent }) => {
      if (sourceEvent) followed = null;
      world.style.transform = `translate(${x}px, ${y}px) scale(${k})`;
      viewport.toggleAttribute('data-far', k < FAR_SCALE);
    });
  const dragging = drag()
    .container(viewport)
    .clickDistance(4)
    .touchable(false)
    .subject(({ sourceEvent }) => sourceEvent.target.closest('[data-peer]'))
    .on('drag', ({ subject, dx, dy }) => {
      const { k } = zoomTransform(viewport);
      followed = null;
      onDrag(subject.dataset.peer, { x: dx / k, y: dy / k });
    });
  selection.call(dragging).call(zooming).on('dblclick.zoom', null);

  function fit(places) {
    followed = places;
    const span = (axis, room) => {
      const [low, high] = [Math.min, Math.max].map((pick) => pick(...places.map((place) => place[axis])));
      return { centre: (low + high) / 2, scale: room / (high - low + 2 * MARGIN[axis]) };
    };
    const [width, height] = [viewport.clientWidth, viewport.clientHeight - LEGEND_HEIGHT];
    const [x, y] = [span('x', width), span('y', height)];
    const scale = Math.max(SCALE_RANGE[0], Math.min(x.scale, y.scale, LARGEST_FITTED_SCALE));
    zooming.transform(selection, zoomIdentity.translate(width / 2, height / 2).scale(scale).translate(-x.centre, -y.centre));
  }

  const resizing = new ResizeObserver(() => followed && fit(followed));
  resizing.observe(viewport);

  return {
    fit,
    /** Like `fit`, unless the user has moved the camera since. */
    follow: (places) => followed && fit(places),
    zoomBy(factor) {
      followed = null;
      zooming.scaleBy(selection, factor);
    },
    close: () => resizing.disconnect(),
  };
}
