/**
 * The audit log of administrative acts.
 */
@NullMarked
package io.ibid.server.audit;

import org.jspecify.annotations.NullMarked;
