import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { defineConfig } from 'vite';

/** Adds the service worker to a build, with the list of the build's files. They include the SDK's worker and its Wasm. */
const serviceWorker = {
  name: 'service-worker',
  enforce: 'post',
  generateBundle(_options, bundle) {
    const files = Object.keys(bundle);
    // The names of all files but the page have a hash of their content.
    const version = createHash('sha256').update(files.join()).update(bundle['index.html'].source).digest('hex');
    const code = readFileSync(new URL('service-worker.js', import.meta.url), 'utf8');
    this.emitFile({
      type: 'asset',
      fileName: 'service-worker.js',
      source: `const BUILD = ${JSON.stringify({ version, files })};\n${code}`,
    });
  },
};

export default defineConfig({
  base: './',
  plugins: [serviceWorker],
});
