/**
 * What a folder needs of a storage engine, so that the SDK depends on none in particular. Begin with
 * {@link io.ibid.peer.engine.StoreEngine}.
 */
@NullMarked
package io.ibid.peer.engine;

import org.jspecify.annotations.NullMarked;
