/**
 * Shows the mesh and its diagnosis in a terminal, for {@code status} and {@code doctor}. All that remote peers say is
 * untrusted text.
 */
@NullMarked
package io.ibid.cli.mesh;

import org.jspecify.annotations.NullMarked;
