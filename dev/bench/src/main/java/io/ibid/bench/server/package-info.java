/**
 * The rows {@code server/*}: statements over HTTP, and the cost of connected devices. docs/performance.md describes the
 * method.
 */
@NullMarked
package io.ibid.bench.server;

import org.jspecify.annotations.NullMarked;
