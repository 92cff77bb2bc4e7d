package io.ibid.simulation.machine;

import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;

/**
 * The release that a simulated peer imitates. The peer runs the current code, without the capabilities that the release
 * lacks.
 */
public enum Release {
    V0_1_0(Message.Hello.LZ4 | Message.Hello.LANES | Message.Hello.LAZY),
    V0_2_0(V0_1_0.known
            | Message.Hello.REFUSALS
            | Message.Hello.LARGE_VECTORS
            | Message.Hello.RESURRECTS
            | Message.Hello.LOGINS
            | Message.Hello.ROUTING
            | Message.Hello.RANKED_LINKS),
    V0_3_0(V0_2_0.known
            | Message.Hello.RECEIPTS
            | Message.Hello.RESUMES
            | Message.Hello.SIGNED_VERSIONS
            | Message.Hello.RENEWALS),
    V0_4_0(V0_3_0.known | Message.Hello.OPENING_ACTORS | Message.Hello.LOSSES),
    V0_5_0(V0_4_0.known | Message.Hello.EXCHANGES | Message.Hello.BASELINES | Message.Hello.PARTIAL_RESETS),
    CURRENT(-1L);

    private final long known;

    Release(long known) {
        this.known = known;
    }

    public boolean isAtLeast(Release other) {
        return compareTo(other) >= 0;
    }

    /** Masks HELLO in both directions, so that neither end of a session uses what this release lacks. */
    Interceptor mask() {
        return new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                return masked(message);
            }

            @Override
            public Message outbound(SessionContext session, Message message) {
                return masked(message);
            }
        };
    }

    private Message masked(Message message) {
        if (!(message instanceof Message.Hello hello)) {
            return message;
        }
        return new Message.Hello(
                hello.protocol(),
                hello.databaseId(),
                hello.peerKey(),
                hello.storeId(),
                hello.isServer(),
                hello.head(),
                hello.hlc(),
                hello.nonce(),
                hello.capabilities() & known,
                hello.frameBytesMax(),
                hello.tombstoneTtlHours(),
                hello.credential());
    }
}
