/**
 * The invariants of docs/internals/verification.md. Oracles watch every commit and frame, and throw a {@link
 * io.ibid.simulation.oracle.Violation} when one is broken.
 */
@NullMarked
package io.ibid.simulation.oracle;

import org.jspecify.annotations.NullMarked;
