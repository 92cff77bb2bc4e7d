package io.ibid.simulation.machine;

import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;

/** The capabilities that a simulated peer announces, of those that depend on a real peer's login and link. */
public enum OptionalCapabilities {
    ALL(0),
    /** The device has only the values in its credential, as at a further server or with a login that an older release stored. */
    CREDENTIAL_ONLY(Message.Hello.FOLLOWS_SETS),
    /** Like {@link #CREDENTIAL_ONLY}, over a link without a token, so the device logs in again when its sets change. */
    CERTIFICATE_ONLY(Message.Hello.FOLLOWS_SETS | Message.Hello.EXCHANGES),
    /** The peer gets no signatures, so it stores what a regional server or a device of release 0.2.0 stores. */
    UNSIGNED(Message.Hello.SIGNED_VERSIONS | Message.Hello.PERMITS),
    /** The peer has release 0.6.0, or a login that such a server has issued. */
    WITHOUT_PERMITS(Message.Hello.PERMITS),
    /** The peer has release 0.6.0, so each HELD request concerns all its queries. */
    WITHOUT_HELD_BY_QUERY(Message.Hello.HELD_BY_QUERY);

    private final long lacking;

    OptionalCapabilities(long lacking) {
        this.lacking = lacking;
    }

    public boolean followsSets() {
        return (lacking & Message.Hello.FOLLOWS_SETS) == 0;
    }

    /** Masks HELLO in both directions, so that neither end of a session uses what this peer lacks. */
    Interceptor mask() {
        return new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                return without(lacking, message);
            }

            @Override
            public Message outbound(SessionContext session, Message message) {
                return without(lacking, message);
            }
        };
    }

    /** Returns a HELLO without these capability bits, and any other message as it is. */
    public static Message without(long capabilities, Message message) {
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
                hello.capabilities() & ~capabilities,
                hello.frameBytesMax(),
                hello.tombstoneTtlHours(),
                hello.credential());
    }
}
