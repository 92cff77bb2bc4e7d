package io.ibid.runtime.sync;

import java.util.function.Consumer;

/**
 * Decides about each connection, and must not block. Any thread may report the decision. A connection without a
 * decision is denied after 10 seconds.
 */
@FunctionalInterface
public interface ConnectionApprover {

    /**
     * @param transport as in {@link io.ibid.core.env.Link#transport}
     * @param metadata the unverified JSON that the remote application has set; empty if it has set none
     */
    void ask(String peerKey, String transport, String metadata, Consumer<Boolean> answer);
}
