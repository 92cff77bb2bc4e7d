package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import org.jspecify.annotations.Nullable;

/** What one execution knows of its caller, and of this peer's login and subscriptions. Confined to that execution. */
public interface PeerContext {
    /** The context of a peer without a login and without subscriptions. */
    PeerContext NONE = new PeerContext() {};

    /** Returns whether both the caller and this peer's login may write the document. */
    default boolean mayWrite(String collection, DocumentId id) {
        return true;
    }

    /** Returns whether a subscription of this peer selects the document. */
    default boolean isSubscribed(String collection, Row row) {
        return false;
    }

    /** Returns whether this peer has a subscription on the collection. */
    default boolean subscribesTo(String collection) {
        return false;
    }

    /** Returns whether this peer holds the whole collection, so that a document which it lacks does not exist. */
    default boolean holdsAll(String collection) {
        return true;
    }

    /** Returns whether the caller is the application itself, and neither a remote peer nor an HTTP client. */
    default boolean isApplication() {
        return false;
    }

    /** Returns the user who is logged in on this peer, or null. */
    default @Nullable String userId() {
        return null;
    }
}
