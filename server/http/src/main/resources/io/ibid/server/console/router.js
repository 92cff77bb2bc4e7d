// Every view has a URL of the form #/view/segment/…?name=value. A fragment works under any path prefix, and never reaches a server's log.
import { createStore, useStore } from './store.js';

/** @typedef {{view: string, path: string[], params: Object<string, string>, address: string}} Route `path` holds the decoded segments after the view */

function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // a stray % in an address that was typed
  }
}

function currentRoute() {
  const [, path = '', query = ''] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  const [view, ...segments] = path.split('/').map(decode);
  return { view, path: segments, params: Object.fromEntries(new URLSearchParams(query)), address: location.hash };
}

const route = createStore(currentRoute());
addEventListener('hashchange', () => route.set(currentRoute()));

/** @returns {Route} */
export const useRoute = () => useStore(route);

/**
 * Returns the link to a view, such as `href(['data', 'cars'], {sort: 'color'})`. Parameters that are null, undefined or
 * empty are left out.
 */
export function href(segments, params = {}) {
  const query = String(new URLSearchParams(Object.entries(params).filter(([, value]) => (value ?? '') !== '')));
  return `#/${segments.map(encodeURIComponent).join('/')}${query && '?'}${query}`;
}

/** Goes to a link made by `href`. With `replace`, the back button skips the current address. */
export function navigate(link, { replace = false } = {}) {
  history[replace ? 'replaceState' : 'pushState'](null, '', link);
  route.set(currentRoute());
}

/** Changes some parameters of the current address. */
export function setParams(changes, { replace = true } = {}) {
  const { view, path, params } = route.get();
  navigate(href([view, ...path], { ...params, ...changes }), { replace });
}
