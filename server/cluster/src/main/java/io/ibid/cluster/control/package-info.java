/**
 * The state on which all servers of a cluster agree, apart from the contents of databases. Each server applies the
 * {@link io.ibid.cluster.control.ControlRecord}s of one topic, and so arrives at the same
 * {@link io.ibid.cluster.control.ControlState}.
 */
@NullMarked
package io.ibid.cluster.control;

import org.jspecify.annotations.NullMarked;
