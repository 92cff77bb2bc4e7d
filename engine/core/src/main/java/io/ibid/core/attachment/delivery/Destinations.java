package io.ibid.core.attachment.delivery;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import java.util.SortedMap;

/**
 * Tells where a blob must be delivered. A blob follows its document, so the answers come from sync, the mesh and this
 * peer's login. Loop only, but the methods about a collection and about the login may also be called under the write
 * lock.
 */
public interface Destinations {

    /** Returns whether this peer is a server. */
    boolean isServer();

    /** Returns whether changes of the collection are meant to reach a remote peer. */
    boolean isExpected(String collection);

    /** Returns whether the collection goes to no server, so that its blobs count as delivered at any remote peer. */
    boolean endsAtPeer(String collection);

    /** Returns whether the change that added the token is delivered. */
    boolean isTokenDelivered(Published now, UndeliveredBlobTable.Entry entry);

    /** Returns whether a change that has dropped the token is delivered. */
    boolean isDropDelivered(Published now, UndeliveredBlobTable.Entry entry);

    /** Returns whether this peer's login, or else its last one, may read the document. */
    boolean mayRead(Published now, DocumentKey document);

    /** Returns whether the user who owns the present user's retained copies is logged in, or needs no login. */
    boolean isUserPresent(Published now);

    /** Returns whether this peer's own login may change the document. */
    boolean mayWrite(DocumentKey document);

    /** Returns whether the user may write the document, but the credential that neighbours check lacks that right. */
    boolean isBeyondCredential(DocumentKey document);

    /** Returns, for each other peer of the mesh that has a path to a server, the number of relays between the two. */
    SortedMap<PeerKey, Integer> relaysToServer();
}
