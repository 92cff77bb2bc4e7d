package io.ibid.core.sync.session;

import io.ibid.core.env.Channel;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.RemotePeer;

/**
 * Something else that partners talk about on the link of their session, on a channel of its own. Its frames are opaque here; the session
 * greets, watches the link and ends it. Loop only.
 */
public interface SideChannel {

    /** What its frames begin with: a number from 1 to 255. */
    int number();

    /** What goes with our greeting, for those who are asked at the other end whether they want the connection; empty: nothing. */
    default byte[] introduction() {
        return new byte[0];
    }

    /** Both sides have greeted each other. A frame that must not be ends the session, by a {@link io.ibid.core.sync.wire.ProtocolException}. */
    Channel begin(Line line);

    /** The way to the partner. */
    interface Line {
        RemotePeer partner();

        /** What carries the link, see {@link io.ibid.core.env.Link#transport}. */
        String transport();

        /** Whether this side has dialled. */
        boolean isDialled();

        /** Queues one frame of the channel; without effect when the session has ended. */
        void send(byte[] frame);

        /** Bytes that wait on the link, whatever channel they are of. */
        long queuedBytes();

        /** Whether this device sends the partner the collection at all. */
        boolean isInScope(String collection);

        /** Whether the partner may have the document. */
        boolean mayRead(DocumentKey key);

        /** The partner is found out in something that does not end the session; shown as its last error. */
        void blame(String what);
    }
}
