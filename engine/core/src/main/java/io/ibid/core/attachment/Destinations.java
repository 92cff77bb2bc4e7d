package io.ibid.core.attachment;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.UndeliveredContents;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import java.util.SortedMap;

/**
 * What sync, the mesh and this peer's login say about the way of a content, which is the way of its document. Loop
 * only, but the questions about a collection and about the login may be asked under the write lock.
 */
public interface Destinations {

    /** Whether this peer is a server. */
    boolean isServer();

    /** Whether changes of the collection are meant to reach a remote peer. */
    boolean isExpected(String collection);

    /**
     * Whether any remote peer may take a content of the collection off this one, because the collection goes to no
     * server.
     */
    boolean endsAtPeer(String collection);

    /** Whether the change that added the token is delivered. */
    boolean isTokenDelivered(Published now, UndeliveredContents.Entry entry);

    /** Whether a change that has dropped the token is delivered. */
    boolean isDropDelivered(Published now, UndeliveredContents.Entry entry);

    /** Whether this peer's login, or else its last one, may read the document. */
    boolean mayRead(Published now, DocumentKey document);

    /** Whether this peer's own login may change the document. */
    boolean mayWrite(DocumentKey document);

    /** For each other peer of the mesh with a path to a server, the number of relays between the two. */
    SortedMap<PeerKey, Integer> relaysToServer();
}
