/**
 * The connector's part in an undo. {@link io.ibid.postgres.undo.UndoRehearsal} gathers the facts, and
 * {@link io.ibid.postgres.undo.UndoSafety} decides whether a table's rows would return as they were.
 */
@NullMarked
package io.ibid.postgres.undo;

import org.jspecify.annotations.NullMarked;
