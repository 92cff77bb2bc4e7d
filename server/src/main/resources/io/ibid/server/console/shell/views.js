import { useEffect, useErrorBoundary } from 'preact/hooks';
import { execute, send } from '../api.js';
import { useLoad } from '../hooks.js';
import { html, loadStyle } from '../html.js';
import { href, navigate } from '../router.js';
import { Button, Empty, Failed, Loaded, Loading } from '../ui/index.js';

/** Each view is a folder with `view.css` and `view.js`, whose default export is a component that gets the `route`. */
export const VIEWS = [
  { id: 'mesh', title: 'Mesh', icon: 'mesh' },
  { id: 'data', title: 'Data', icon: 'table' },
  { id: 'query', title: 'Query', icon: 'terminal' },
  { id: 'admin', title: 'Admin', icon: 'sliders' },
  { id: 'start', title: 'Connect', icon: 'plug' },
];

const components = new Map();

async function loadView(id) {
  if (!components.has(id)) {
    // A browser remembers that an import has failed. So an outage must fail this request instead, which is repeated when the server is back.
    await send('health');
    const [module] = await Promise.all([import(`../${id}/view.js`), loadStyle(`console/${id}/view.css`)]);
    components.set(id, module.default);
  }
}

function LazyView({ route }) {
  const { error } = useLoad(() => loadView(route.view), []);
  const [crash, recover] = useErrorBoundary((thrown) => reportError(thrown));
  useEffect(() => {
    if (crash) recover();
  }, [route]);
  // Only a reload tries a failed import again.
  if (error ?? crash) return html`<${Failed} error=${error ?? crash} onRetry=${() => location.reload()} />`;
  const View = components.get(route.view);
  return View ? html`<${View} route=${route} />` : html`<${Loading} />`;
}

/** Leads to the mesh, or to the code that connects an app while the database has neither documents nor remote peers. */
function Home() {
  const first = useLoad(async (signal) => {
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
  if (VIEWS.some(({ id }) => id === route.view)) return html`<${LazyView} key=${route.view} route=${route} />`;
  return html`<${Empty} icon="search" title="There is no such page" action=${html`<${Button} href="#/">Go to the start<//>`} />`;
}
