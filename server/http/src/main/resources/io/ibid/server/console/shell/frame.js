import { useEffect, useRef, useState } from 'preact/hooks';
import { HoldBanner } from '../admin/hold.js';
import { isConnected, request } from '../api.js';
import { useLoad } from '../hooks.js';
import { html } from '../html.js';
import { href, navigate, useRoute } from '../router.js';
import { can, identity, openDatabase, signOut } from '../session.js';
import { useStore } from '../store.js';
import { toggleTheme, useTheme } from '../theme.js';
import { Badge, Button, Confirmations, Icon, Menu, Toasts } from '../ui/index.js';
import { CurrentView, availableViews } from './views.js';

export const RECONNECT_MS = 2000;

function DatabaseSwitcher({ view }) {
  const { database } = identity();
  const { data, reload } = useLoad((signal) => request('api/v5/databases', { signal }), []);
  const items = (data?.databases ?? []).map(({ id, error }) => ({
    label: id,
    icon: id === database ? 'check' : undefined,
    disabled: error !== null,
    onSelect: () => openDatabase(id, href([view])),
  }));
  items.push({ label: 'Manage databases', icon: 'database', onSelect: () => navigate(href(['admin', 'databases'])) });
  return html`
    <${Menu} kind="ghost" class="database" aria-label="Database ${database}" items=${items} onFocus=${reload}>
      <span class="truncate">${database}</span><${Icon} name="chevron-down" size=${14} />
    <//>
  `;
}

function TopBar({ view }) {
  const { database, kind, name, role } = identity();
  const isDark = useTheme() === 'dark';
  return html`
    <header class="top-bar">
      <a class="brand" href="#/" aria-label="Ibid"><img src="console/logo.svg" alt="" width="22" height="22" /><span class="wide-only">Ibid</span></a>
      <span class="slash" aria-hidden="true" />
      ${kind === 'server' && can('operator') ? html`<${DatabaseSwitcher} view=${view} />` : html`<span class="database plain truncate">${database}</span>`}
      <${Badge}>${kind}<//>
      <span class="grow" />
      ${!can('write') && html`<${Badge} tone="warning">Read-only<//>`}
      <${Button} kind="ghost" icon=${isDark ? 'sun' : 'moon'} label=${isDark ? 'Use the light theme' : 'Use the dark theme'} onClick=${toggleTheme} />
      <${Menu} kind="ghost" icon="user" align="end" aria-label="Signed in as ${name}" title="Role: ${role}" items=${[{ label: 'Sign out', icon: 'sign-out', onSelect: signOut }]}>
        <span class="user truncate wide-only">${name}</span>
      <//>
    </header>
  `;
}

/**
 * A banner that probes the server while it is shown. The first response hides the banner, and makes the views reload.
 */
function DisconnectedBanner() {
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    const timer = setTimeout(() => request('health').catch(() => setAttempt(attempt + 1)), RECONNECT_MS);
    return () => clearTimeout(timer);
  }, [attempt]);
  return html`<div class="banner" role="alert"><${Icon} name="offline" />The server cannot be reached, so what you see may be out of date. Reconnecting…</div>`;
}

/**
 * The navigation between views. A view reopens where it was left, and the link of the current view leads to its start
 * page.
 */
function Rail({ route: { view: current, address } }) {
  const lastAddresses = useRef(new Map()).current;
  lastAddresses.set(current, address);
  const link = ({ id, icon, title }) => html`
    <a href=${(id !== current && lastAddresses.get(id)) || href([id])} aria-current=${id === current ? 'page' : undefined}><${Icon} name=${icon} size=${18} />${title}</a>
  `;
  return html`<nav class="rail" aria-label="Views">${availableViews().map(link)}</nav>`;
}

/** The bars around every view. */
export function Frame() {
  const route = useRoute();
  const main = useRef();
  const title = availableViews().find(({ id }) => id === route.view)?.title;
  useEffect(() => {
    document.title = [title, identity().database, 'Ibid'].filter(Boolean).join(' · ');
  }, [title]);
  return html`
    <div class="frame">
      <${Button} class="skip" onClick=${() => main.current.focus()}>Skip to the content<//>
      <${TopBar} view=${route.view} />
      <${Rail} route=${route} />
      <main ref=${main} tabindex="-1">
        ${!useStore(isConnected) && html`<${DisconnectedBanner} />`}
        ${identity().kind === 'server' && can('admin') && html`<${HoldBanner} />`}
        <${CurrentView} route=${route} />
      </main>
      <${Confirmations} />
      <${Toasts} />
    </div>
  `;
}
