/**
 * What all servers of a cluster agree on, apart from the contents of databases. Each server folds the {@link
 * io.ibid.cluster.control.ControlRecord}s of one topic into the same {@link io.ibid.cluster.control.ControlState}.
 */
@NullMarked
package io.ibid.cluster.control;

import org.jspecify.annotations.NullMarked;
