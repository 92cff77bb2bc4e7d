/**
 * Explains why a peer does not sync. {@link io.ibid.runtime.diagnosis.SyncDiagnosis} is the collection
 * {@code system:sync_diagnosis}. When a statement reads it, it gathers the {@code Facts} and passes them to the classes
 * whose names end in {@code Check}. These keep no state, so a finding disappears with its cause.
 */
@NullMarked
package io.ibid.runtime.diagnosis;

import org.jspecify.annotations.NullMarked;
