import { DittoProvider } from '@ibid/sdk/react';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './App';
import { openDatabase } from './database';

createRoot(document.querySelector('main') as HTMLElement).render(
  <StrictMode>
    <DittoProvider
      ditto={openDatabase()}
      fallback={<p className="hint">Opening…</p>}
      renderError={(error) => <p role="alert">The list cannot be opened: {error.message}</p>}
    >
      <App />
    </DittoProvider>
  </StrictMode>,
);

if (import.meta.env.PROD) {
  navigator.serviceWorker
    ?.register('service-worker.js')
    .catch((error) => console.warn('The app will not load offline:', error));
}
