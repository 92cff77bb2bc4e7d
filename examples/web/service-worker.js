// Keeps the app's files, so that the page loads offline. The data is in the database, not here. vite.config.js defines BUILD.
// A new build takes over once all tabs of the old one are closed, so the tabs of a database run one version.
const PREFIX = `tasks ${self.registration.scope} `;
const CACHE = PREFIX + BUILD.version;
const PAGE = self.registration.scope;

self.addEventListener('install', (event) => event.waitUntil(cacheBuild()));
self.addEventListener('activate', (event) => event.waitUntil(takeOver()));
self.addEventListener('fetch', (event) => {
  if (event.request.method === 'GET' && event.request.url.startsWith(PAGE)) {
    event.respondWith(respond(event.request));
  }
});

async function cacheBuild() {
  const cache = await caches.open(CACHE);
  await cache.addAll([PAGE, ...BUILD.files].map((url) => new Request(url, { cache: 'no-cache' })));
}

async function takeOver() {
  const outdated = (await caches.keys()).filter((name) => name.startsWith(PREFIX) && name !== CACHE);
  await Promise.all(outdated.map((name) => caches.delete(name)));
  await self.clients.claim();
}

async function respond(request) {
  return (await caches.match(request, { cacheName: CACHE, ignoreSearch: true, ignoreVary: true })) ?? fetch(request);
}
