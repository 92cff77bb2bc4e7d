import { useLayoutEffect, useRef } from 'preact/hooks';
import { classes, html } from '../html.js';
import { createStore, useStore } from '../store.js';
import { Button } from '../ui/index.js';
import { createCamera } from './camera.js';
import { CableButton, NoteRow } from './demo.js';
import { arrange } from './layout.js';
import { Legend } from './legend.js';
import { LinkLabel, LinkLine, NodeCard } from './marks.js';
import { totalRate } from './model.js';

/** With more links or nodes than this, links get no labels and nodes no tab stops. The list has both. */
const MOST_DETAILED = 60;
/** Only the busiest links are animated. The traffic of the others is drawn without motion. */
const MOST_ANIMATED = 24;
const ZOOM_STEP = 1.5;

/** The nodes' positions. They outlive the component, so that the picture is the same after a visit to another page. */
const storedPlaces = createStore(new Map());

function moveNode(peerKey, by) {
  const { x, y } = storedPlaces.get().get(peerKey);
  storedPlaces.set(new Map(storedPlaces.get()).set(peerKey, { x: x + by.x, y: y + by.y }));
}

function usePlaces(mesh) {
  const places = arrange(mesh, useStore(storedPlaces));
  useLayoutEffect(() => storedPlaces.set(places), [places]);
  return places;
}

function busiestLinks(links) {
  const busy = links.filter((link) => totalRate(link) > 0).sort((a, b) => totalRate(b) - totalRate(a));
  return new Set(busy.slice(0, MOST_ANIMATED));
}

/**
 * The mesh as a picture. Nodes are HTML, and the lines between them SVG.
 *
 * @param {{mesh: Mesh, found: Node[], search: string, troubled: Set<string>, reload: function()}} props `troubled` has the keys with findings
 */
export function Graph({ mesh, found, search, troubled, reload }) {
  const places = usePlaces(mesh);
  const viewport = useRef();
  const camera = useRef();
  const framed = (found.length > 0 ? found : [...mesh.nodes.values()]).map((node) => places.get(node.peerKey));
  useLayoutEffect(() => {
    camera.current = createCamera(viewport.current, viewport.current.firstElementChild, moveNode);
    return camera.current.close;
  }, []);
  useLayoutEffect(() => camera.current.fit(framed), [search]);
  useLayoutEffect(() => void camera.current.follow(framed), [places]);

  function rearrange() {
    camera.current.fit(framed);
    storedPlaces.set(new Map());
  }

  const foundKeys = new Set(found.map((node) => node.peerKey));
  const animated = busiestLinks(mesh.links);
  const isDetailed = Math.max(mesh.nodes.size, mesh.links.length) <= MOST_DETAILED;
  const isDimmed = (link) => !foundKeys.has(link.from) && !foundKeys.has(link.to);
  const endsOf = (link) => ({ from: places.get(link.from), to: places.get(link.to) });
  return html`
    <div class=${classes('graph', !isDetailed && 'crowded', search && 'searching')}>
      <div ref=${viewport} class="graph-viewport" role="group" aria-label="Graph of the mesh">
        <div class="graph-world">
          <svg class="graph-lines" aria-hidden="true">
            ${mesh.links.map((link) => html`<${LinkLine} key=${link.id} link=${link} isAnimated=${animated.has(link)} isDimmed=${isDimmed(link)} ...${endsOf(link)} />`)}
          </svg>
          ${isDetailed &&
          mesh.links.map(
            (link) => html`
              <${LinkLabel} key=${link.id} link=${link} ...${endsOf(link)}>
                ${link.cable && html`<${CableButton} link=${link} reload=${reload} compact />`}
              <//>
            `,
          )}
          ${[...mesh.nodes.values()].map(
            (node) => html`
              <${NodeCard}
                key=${node.peerKey}
                node=${node}
                place=${places.get(node.peerKey)}
                isDimmed=${!foundKeys.has(node.peerKey)}
                isTroubled=${troubled.has(node.peerKey)}
                isTabStop=${isDetailed}
              >
                ${mesh.demo && html`<${NoteRow} demo=${mesh.demo} peerKey=${node.peerKey} />`}
              <//>
            `,
          )}
        </div>
      </div>
      <${Legend} links=${mesh.links} />
      <div class="graph-controls">
        <${Button} kind="ghost" icon="plus" label="Zoom in" onClick=${() => camera.current.zoomBy(ZOOM_STEP)} />
        <${Button} kind="ghost" icon="minus" label="Zoom out" onClick=${() => camera.current.zoomBy(1 / ZOOM_STEP)} />
        <${Button} kind="ghost" icon="fit" label="Fit to the window" onClick=${() => camera.current.fit(framed)} />
        <${Button} kind="ghost" icon="mesh" label="Arrange anew" onClick=${rearrange} />
      </div>
    </div>
  `;
}
