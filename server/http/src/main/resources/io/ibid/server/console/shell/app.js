import { useEffect } from 'preact/hooks';
import { html } from '../html.js';
import { isLossless } from '../json.js';
import { restoreSession, session } from '../session.js';
import { useStore } from '../store.js';
import { Empty, Failed, Loading } from '../ui/index.js';
import { Frame, RECONNECT_MS } from './frame.js';
import { SignIn } from './sign-in.js';

function Unavailable({ error }) {
  useEffect(() => {
    const timer = setTimeout(restoreSession, RECONNECT_MS);
    return () => clearTimeout(timer);
  }, [error]);
  return html`<main class="centered"><${Failed} error=${error} /></main>`;
}

export function App() {
  const { phase, error } = useStore(session);
  if (!isLossless) {
    return html`
      <main class="centered">
        <${Empty} icon="alert" title="This browser is too old">It would round 64-bit integers, because it lacks JSON.rawJSON. Please update it.<//>
      </main>
    `;
  }
  switch (phase) {
    case 'signedIn':
      return html`<${Frame} />`;
    case 'signedOut':
      return html`<${SignIn} reason=${error} />`;
    case 'unavailable':
      return html`<${Unavailable} error=${error} />`;
    default:
      return html`<main class="centered"><${Loading} /></main>`;
  }
}
