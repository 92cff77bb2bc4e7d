/**
 * The JVM's host. The packages below this one perform the effects that the engine asks for: threads, files and sockets.
 * They are internal.
 */
@NullMarked
package io.ibid.peer;

import org.jspecify.annotations.NullMarked;
