/** The exports of the Wasm module ({@link Main}), and one binding for each part of its JavaScript host. */
@NullMarked
package io.ibid.web.js;

import org.jspecify.annotations.NullMarked;
