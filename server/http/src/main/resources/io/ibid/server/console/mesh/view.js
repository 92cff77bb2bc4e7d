import { useMemo } from 'preact/hooks';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { Loaded } from '../ui/index.js';
import { DevicePage } from './device/page.js';
import { createMeshLoader } from './model.js';
import { Overview } from './overview.js';

const POLL_MS = 1000;

/** `#/mesh` shows the whole mesh, and `#/mesh/PEER_KEY` one device. */
export function MeshView({ route }) {
  const resource = useLoad(useMemo(createMeshLoader, []), [], { everyMs: POLL_MS });
  const [peerKey] = route.path;
  return html`
    <${Loaded} resource=${resource}>
      ${(mesh) =>
        peerKey
          ? html`<${DevicePage} key=${peerKey} mesh=${mesh} peerKey=${peerKey} tab=${route.params.tab} />`
          : html`<${Overview} mesh=${mesh} params=${route.params} isStale=${Boolean(resource.error)} reload=${resource.reload} />`}
    <//>
  `;
}
