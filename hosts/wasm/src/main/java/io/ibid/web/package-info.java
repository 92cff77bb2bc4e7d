/**
 * The database of a browser or of Node. {@link WasmHost} connects the parts, which know no JavaScript. See
 * hosts/wasm/README.md.
 */
@NullMarked
package io.ibid.web;

import org.jspecify.annotations.NullMarked;
