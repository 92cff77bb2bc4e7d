/**
 * What is known of a partner: who it is, what it may have, what we want of it and how far that has come.
 *
 * <p>{@link io.ibid.core.sync.peer.Access} is asked before anything leaves. {@link io.ibid.core.sync.peer.Subscriptions} is what this
 * database wants, and a {@link io.ibid.core.sync.peer.ResumeToken} says what of it is here already.
 */
@NullMarked
package io.ibid.core.sync.peer;

import org.jspecify.annotations.NullMarked;
