import { useEffect, useErrorBoundary } from 'preact/hooks';
import { AdminView } from '../admin/view.js';
import { execute } from '../api.js';
import { CabinView } from '../cabin/view.js';
import { DataView } from '../data/view.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { MeshView } from '../mesh/view.js';
import { QueryView } from '../query/view.js';
import { href, navigate } from '../router.js';
import { identity } from '../session.js';
import { StartView } from '../start/view.js';
import { Button, Empty, Failed, Loaded } from '../ui/index.js';

/** Each view is a folder with `view.css` and `view.js`, whose component gets the `route`. */
const VIEWS = [
  { id: 'cabin', title: 'Cabin', icon: 'bluetooth', View: CabinView },
  { id: 'mesh', title: 'Mesh', icon: 'mesh', View: MeshView },
  { id: 'data', title: 'Data', icon: 'table', View: DataView },
  { id: 'query', title: 'Query', icon: 'terminal', View: QueryView },
  { id: 'admin', title: 'Admin', icon: 'sliders', View: AdminView },
  { id: 'start', title: 'Connect', icon: 'plug', View: StartView },
];

export const availableViews = () => VIEWS.filter(({ id }) => id !== 'cabin' || identity().isRadioDemo);

function GuardedView({ View, route }) {
  const [crash, recover] = useErrorBoundary((thrown) => reportError(thrown));
  useEffect(() => {
    if (crash) recover();
  }, [route]);
  return crash ? html`<${Failed} error=${crash} onRetry=${() => location.reload()} />` : html`<${View} route=${route} />`;
}

/** Leads to the mesh, or to the code that connects an app while the database has neither documents nor remote peers. */
function Home() {
  const first = useLoad(async (signal) => {
    if (identity().isRadioDemo) return 'cabin';
    const results = await Promise.all(['collections', 'sync_peers'].map((name) => execute(`SELECT _id FROM system:${name} LIMIT 1`, {}, { signal })));
    return results.some(({ items }) => items.length > 0) ? 'mesh' : 'start';
  }, []);
  const view = first.error?.isForbidden ? 'data' : first.data;
  useEffect(() => {
    if (view) navigate(href([view]), { replace: true });
  }, [view]);
  return html`<${Loaded} resource=${first}>${() => null}<//>`;
}

export function CurrentView({ route }) {
  if (route.view === '') return html`<${Home} />`;
  const view = availableViews().find(({ id }) => id === route.view);
  if (view) return html`<${GuardedView} key=${view.id} View=${view.View} route=${route} />`;
  return html`<${Empty} icon="search" title="There is no such page" action=${html`<${Button} href="#/">Go to the start<//>`} />`;
}
