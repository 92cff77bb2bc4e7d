package io.ibid.runtime.sync;

import java.util.function.Consumer;

/** Asked about each connection. Must not block; the answer may come on any thread, and none within 10 s is a denial. */
@FunctionalInterface
public interface ConnectionQuestion {

    /**
     * @param transport as in {@link io.ibid.core.env.Link#transport}
     * @param metadata what the remote peer's application tells of itself, as JSON; empty when it tells nothing.
     *     Unchecked
     */
    void ask(String peerKey, String transport, String metadata, Consumer<Boolean> answer);
}
