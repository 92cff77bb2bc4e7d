/** Serves the browser console. Its page, modules and styles are the resources of this package. */
@NullMarked
package io.ibid.server.console;

import org.jspecify.annotations.NullMarked;
