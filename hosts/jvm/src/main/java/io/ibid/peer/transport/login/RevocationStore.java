package io.ibid.peer.transport.login;

import io.ibid.core.env.PeerKey;
import java.util.List;
import java.util.concurrent.Future;

/** Where a device keeps the revocations that its logins bring. Any thread. */
public interface RevocationStore {
    /** Identifies the stored revocations, so that a server which has the same ones sends none. */
    String digest();

    /**
     * Adds those of the encoded revocations that the authority has signed. The future completes once they are in effect
     * and stored.
     */
    Future<?> add(List<byte[]> encodings, PeerKey authority);
}
