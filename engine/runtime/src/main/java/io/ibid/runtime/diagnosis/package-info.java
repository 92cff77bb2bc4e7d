/**
 * Explains why a peer does not sync. {@link io.ibid.runtime.diagnosis.SyncDiagnosis} is the collection
 * {@code system:sync_diagnosis}. When it is read, it gathers the {@code Facts} and passes them to four checks:
 * {@code ConnectionCheck}, {@code DiscoveryCheck}, {@code DataCheck}, {@code ScopeCheck} and {@code RelayCheck}. They
 * keep no state, so a finding disappears with its cause.
 */
@NullMarked
package io.ibid.runtime.diagnosis;

import org.jspecify.annotations.NullMarked;
