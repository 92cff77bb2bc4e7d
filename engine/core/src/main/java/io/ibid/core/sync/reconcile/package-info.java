/**
 * Set reconciliation: finds the difference between two peers' documents, with traffic in proportion to that difference.
 * Peers use it for a query without a valid resume token, and for anti-entropy.
 *
 * <p>Both peers sort their documents by {@link io.ibid.core.sync.reconcile.SortKey} and compare fingerprints of ranges.
 * They split each range that differs until it is small enough to list. After A. Meyer, "Range-Based Set
 * Reconciliation", SRDS 2023. The package knows nothing of sessions or stores.
 */
@NullMarked
package io.ibid.core.sync.reconcile;

import org.jspecify.annotations.NullMarked;
