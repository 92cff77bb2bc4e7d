package io.ibid.core.sync.session;

import io.ibid.core.channel.SideChannel;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetWatcher;
import io.ibid.core.removal.LoginRecorder;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.receive.ReceiverRegistry;
import io.ibid.core.sync.wire.BasePool;
import io.ibid.core.sync.wire.FaultCode;
import java.util.List;

/** The owner of sessions, to which each reports the steps of its life. Loop only. */
public interface SessionHost {

    /** Returns the side channels that share each session's link. */
    List<SideChannel> sideChannels();

    ReceiverRegistry receivers();

    Interceptor interceptor();

    Membership.Lookup memberships();

    SetWatcher setWatcher();

    LoginRecorder loginRecorder();

    RightsInquiry rightsInquiry();

    BasePool basePool();

    /** See {@link SessionContext#isCrowded}. */
    boolean isCrowded();

    int sessionCount();

    /** Returns whether this peer runs in the background profile. */
    boolean isInBackground();

    /**
     * Called before the session handles an event. If the session has skipped commits, its sender must learn that first.
     */
    void beforeEvent(Session session);

    /**
     * Called when the remote peer has sent a valid HELLO. Fails the session if it must not continue, and otherwise
     * registers the peer.
     */
    void onHello(Session session, RemotePeer remote, byte[] remoteNonce);

    /** Returns whether another session with the remote peer runs on a link that this session's link should replace. */
    boolean hasWorseLink(Session session, RemotePeer remote);

    /**
     * Called when both peers have admitted the session. Ends the sessions for which {@link #hasWorseLink} returned
     * true.
     */
    void replaceWorseLinks(Session session, RemotePeer remote);

    /** Ends the session in which this peer follows its own sets, if any, because another one takes that over. */
    void endSetFollowers();

    /** Called when an ERROR was received or is about to be sent. */
    void onError(Session session, FaultCode code, String text, boolean isFromRemote);

    /** Called after {@link #onError} when the remote peer broke the protocol. */
    void onViolation(Session session, String cause);

    /** Ends the session if the local store could not be read, and rethrows any other failure. */
    void onStoreFailure(Session session, IbidException cause);

    /** Called when the link broke or fell silent, without an ERROR from either side. */
    void onLinkBroken(Session session, String reason);

    /** Called when the link has closed. This is the last call for the session. */
    void onClosed(Session session, String reason);
}
