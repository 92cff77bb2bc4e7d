/** What the applications do: random transactions, and changes of indexes, subscriptions and sync scopes. */
@NullMarked
package io.ibid.simulation.workload;

import org.jspecify.annotations.NullMarked;
