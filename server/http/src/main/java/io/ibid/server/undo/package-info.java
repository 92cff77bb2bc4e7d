/**
 * The route that takes a mistaken DELETE or UPDATE back, from the archive. {@link io.ibid.server.undo.UndoHandler}
 * serves it, and an {@link io.ibid.server.undo.UndoRun} does the work. The rules are in {@link io.ibid.core.crdt.Mistake}.
 */
@NullMarked
package io.ibid.server.undo;

import org.jspecify.annotations.NullMarked;
