/** A file in the cache of Vite's development server. The group is the server's base URL. */
const IN_VITE_CACHE = /^(.*?)\/(?:@fs|node_modules)\/.*\/deps\/[^/]+$/;

/** Returns the URL of the package's file `name`. `bundled` is its URL as a bundler has rewritten it. */
export async function locateAsset(name: string, bundled: URL): Promise<URL> {
  // Next.js substitutes an object whose `href` is only a path.
  const url = new URL(bundled.href, location.href);
  // Before version 8, Vite moves a package's code to its cache, and leaves the other files behind.
  const base = IN_VITE_CACHE.exec(url.href)?.[1];
  return base ? new URL(name, await wasmInVite(base, url)) : url;
}

/** Vite 6 and 7 resolve the file, also in a workspace. Vite 5 does not, so the package must be beside node_modules/.vite. */
async function wasmInVite(base: string, cached: URL): Promise<URL> {
  const response = await fetch(`${base}/@id/@ibid/sdk/ibid.wasm?import&url`);
  const path = /^export default "(.+?)"/.exec(await response.text())?.[1];
  return new URL(path ?? '../../@ibid/sdk/dist/ibid.wasm', cached);
}
