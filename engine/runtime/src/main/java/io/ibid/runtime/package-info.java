/** One open database without threads, files or sockets. The JVM and the browser are its hosts. */
@NullMarked
package io.ibid.runtime;

import org.jspecify.annotations.NullMarked;
