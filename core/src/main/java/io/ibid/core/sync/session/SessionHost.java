package io.ibid.core.sync.session;

import io.ibid.core.error.IbidException;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import java.util.List;

/** What a session needs of the database around it. Loop only. */
public interface SessionHost extends SyncHost {

    /** Both sides have said HELLO. Fails the session when it shall not go on. */
    void greeted(Session session, byte[] nonce);

    /** What else is talked about on the links of sessions. */
    List<SideChannel> sideChannels();

    Interceptor interceptor();

    /** The partner broke the protocol. */
    void violated(Session session, String what);

    /** Our own store could not be read for the partner: ends the session, or throws what is no fault of the store. */
    void unreadable(Session session, IbidException cause);

    /** One side ends the session with an ERROR. */
    void failed(Session session, FaultCode code, String text, boolean byPartner);

    /** The link broke, and neither side has said why. */
    void broken(Session session, String reason);

    /** The link is gone; last call. */
    void ended(Session session, String reason);
}
