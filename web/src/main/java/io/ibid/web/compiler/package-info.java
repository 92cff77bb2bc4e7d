/** A step of the build: compiles Java classes to Wasm GC with TeaVM. See docs/internals/decisions/web.md. */
@NullMarked
package io.ibid.web.compiler;

import org.jspecify.annotations.NullMarked;
