import { html } from '../html.js';
import { href } from '../router.js';
import { can } from '../session.js';
import { Empty, Forbidden, SideLink, SplitView } from '../ui/index.js';
import { Audit } from './audit.js';
import { Backup } from './backup.js';
import { Cluster } from './cluster.js';
import { Connectors } from './connectors.js';
import { Databases } from './databases.js';
import { Feeds } from './feeds.js';
import { Indexes } from './indexes.js';
import { Keys } from './keys.js';
import { Monitoring } from './monitoring.js';
import { Permissions } from './permissions.js';
import { Providers } from './providers.js';
import { RefusedWork } from './refused.js';
import { Revocations } from './revocations.js';
import { Settings } from './settings.js';
import { Undo } from './undo.js';

/** The pages by group, each with the least role that may see it. */
const GROUPS = {
  Operations: [
    { id: 'monitoring', title: 'Monitoring', icon: 'activity', role: 'read', component: Monitoring },
    { id: 'cluster', title: 'Cluster', icon: 'server', role: 'operator', component: Cluster },
    { id: 'audit', title: 'Audit log', icon: 'list', role: 'admin', component: Audit },
    { id: 'refused', title: 'Refused work', icon: 'shield', role: 'admin', component: RefusedWork },
    { id: 'undo', title: 'Undo', icon: 'undo', role: 'admin', component: Undo },
    { id: 'backup', title: 'Backup', icon: 'archive', role: 'admin', component: Backup },
    { id: 'feeds', title: 'Change feeds', icon: 'plug', role: 'admin', component: Feeds },
    { id: 'connectors', title: 'PostgreSQL', icon: 'table', role: 'admin', component: Connectors },
  ],
  Storage: [
    { id: 'databases', title: 'Databases', icon: 'database', role: 'operator', component: Databases },
    { id: 'indexes', title: 'Indexes', icon: 'bolt', role: 'read', component: Indexes },
    { id: 'settings', title: 'Settings', icon: 'sliders', role: 'admin', component: Settings },
  ],
  Access: [
    { id: 'keys', title: 'API keys', icon: 'key', role: 'admin', component: Keys },
    { id: 'providers', title: 'Login providers', icon: 'user', role: 'admin', component: Providers },
    { id: 'permissions', title: 'Permissions', icon: 'check', role: 'admin', component: Permissions },
    { id: 'revocations', title: 'Revocations', icon: 'shield', role: 'admin', component: Revocations },
  ],
};

const PAGES = Object.values(GROUPS).flat();

function Content({ page, params }) {
  if (!page) return html`<${Empty} icon="search" title="There is no such page" />`;
  if (can(page.role)) return html`<${page.component} params=${params} />`;
  return html`<${Forbidden}>This page needs ${page.role === 'operator' ? 'the operator key' : 'a key of the role admin'}.<//>`;
}

export function AdminView({ route }) {
  const current = PAGES.find(({ id }) => id === (route.path[0] || PAGES[0].id));
  const link = (page) => html`
    <${SideLink} href=${href(['admin', page.id])} icon=${can(page.role) ? page.icon : 'lock'} current=${page === current}>${page.title}<//>
  `;
  const side = Object.entries(GROUPS).map(([group, pages]) => html`<h2>${group}</h2>${pages.map(link)}`);
  return html`<${SplitView} label="Administration" side=${side}><${Content} page=${current} params=${route.params} /><//>`;
}
