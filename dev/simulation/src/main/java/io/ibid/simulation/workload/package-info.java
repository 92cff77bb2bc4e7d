/**
 * The actions of the applications: random transactions, logins, photos, and changes of indexes, subscriptions and sync
 * scopes.
 */
@NullMarked
package io.ibid.simulation.workload;

import org.jspecify.annotations.NullMarked;
