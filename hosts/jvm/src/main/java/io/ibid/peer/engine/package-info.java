/**
 * The interface between a database folder and a storage engine, so that the SDK depends on no particular engine. Begin
 * with {@link io.ibid.peer.engine.StoreEngine}.
 */
@NullMarked
package io.ibid.peer.engine;

import org.jspecify.annotations.NullMarked;
