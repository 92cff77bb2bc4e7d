import { render } from 'preact';
import { html } from './html.js';
import { restoreSession } from './session.js';
import { App } from './shell/app.js';

restoreSession();
addEventListener('hashchange', () => {
  if (location.hash.startsWith('#key=')) restoreSession();
});
render(html`<${App} />`, document.body);
