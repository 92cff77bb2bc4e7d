import htm from 'htm';
import { h } from 'preact';

/** The template tag of all markup. An interpolated string always becomes text or an attribute's value, never markup. */
export const html = htm.bind(h);

/** Joins the class names that are not falsy. */
export const classes = (...names) => names.filter(Boolean).join(' ');

/**
 * The nonce that a `style` element needs to pass the Content-Security-Policy. CodeMirror takes it as
 * `EditorView.cspNonce`.
 */
export const cspNonce = document.querySelector('script[nonce]').nonce;
