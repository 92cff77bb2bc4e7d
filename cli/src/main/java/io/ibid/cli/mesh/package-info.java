/**
 * Shows the mesh and its diagnosis in a terminal, for {@code status} and {@code doctor}. All strings from remote peers
 * are untrusted.
 */
@NullMarked
package io.ibid.cli.mesh;

import org.jspecify.annotations.NullMarked;
