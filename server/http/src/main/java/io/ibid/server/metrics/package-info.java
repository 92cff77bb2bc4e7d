/** The metrics of a server, kept with Micrometer and served in Prometheus's text format. */
@NullMarked
package io.ibid.server.metrics;

import org.jspecify.annotations.NullMarked;
