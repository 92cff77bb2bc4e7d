/** A running connector: the workers that run its tasks in steps, and the state that those tasks share. */
@NullMarked
package io.ibid.postgres.session;

import org.jspecify.annotations.NullMarked;
