/**
 * The change feeds of an open database, for the threads that deliver them: {@link io.ibid.peer.runtime.feed.FeedStore}.
 */
@NullMarked
package io.ibid.peer.runtime.feed;

import org.jspecify.annotations.NullMarked;
