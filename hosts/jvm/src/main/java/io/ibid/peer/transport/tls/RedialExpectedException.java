package io.ibid.peer.transport.tls;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.runtime.link.ConnectionException;

/**
 * Ends the first of the two connections of a {@linkplain LegacyDiallers peer of an earlier release}. Nothing has
 * failed.
 */
public final class RedialExpectedException extends ConnectionException {
    private static final long serialVersionUID = 1L;

    RedialExpectedException() {
        super(
                Kind.ABANDONED,
                "a peer of release 0.2.0 or earlier has proved the shared key, and links at its next dial");
    }
}
