import htm from 'htm';
import { h } from 'preact';

/** The template tag of all markup. An interpolated string always becomes text or an attribute's value, never markup. */
export const html = htm.bind(h);

/** Joins the class names that are not falsy. */
export const classes = (...names) => names.filter(Boolean).join(' ');

/** Adds a style sheet to the page, and resolves when it applies. */
export function loadStyle(url) {
  return new Promise((resolve, reject) => {
    const link = Object.assign(document.createElement('link'), { rel: 'stylesheet', href: url });
    link.onload = () => resolve();
    link.onerror = () => reject(new Error(`Cannot load the style sheet ${url}`));
    document.head.append(link);
  });
}

/** What a `style` element must carry to pass the Content-Security-Policy. CodeMirror takes it as `EditorView.cspNonce`. */
export const cspNonce = document.querySelector('script[type=importmap]').nonce;
