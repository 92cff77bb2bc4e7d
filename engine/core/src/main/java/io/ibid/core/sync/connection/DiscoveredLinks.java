package io.ibid.core.sync.connection;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.ChooserSettings;
import io.ibid.core.mesh.MeshLinks;
import io.ibid.core.mesh.Neighbor;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.LinkTerms;
import io.ibid.core.sync.wire.LinkTerms.Origin;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The sessions with discovered peers: dials and closes them for the connection chooser, and admits only those that are
 * in this peer's sync group and within its limits. Both ends check, and the dialer's {@link LinkTerms} tell them
 * whether a link is a discovered one. Loop only.
 */
final class DiscoveredLinks implements MeshLinks {
    private final SyncHost host;
    private final SessionRegistry sessions;

    /** The sessions that this peer has dialed. */
    private final Map<Session, DiscoveredDial> dials = new LinkedHashMap<>();

    /** The discovered sessions that have had a HELLO, whichever end dialed. */
    private final Set<Session> identified = new LinkedHashSet<>();

    private Runnable listener = () -> {};
    private ChooserSettings settings = new ChooserSettings(0, 0, false, true);
    private long syncGroup;

    DiscoveredLinks(SyncHost host, SessionRegistry sessions) {
        this.host = host;
        this.sessions = sessions;
    }

    /** Returns the terms that this peer adds to its HELLO. */
    LinkTerms terms(Origin origin) {
        return new LinkTerms(origin, syncGroup);
    }

    // ---- for the chooser

    @Override
    public boolean isRunning() {
        return sessions.isRunning();
    }

    /** While a pair of peers has two sessions, the newer one counts. */
    @Override
    public List<Neighbor> neighbors() {
        Map<PeerKey, Neighbor> byKey = new TreeMap<>();
        for (Session session : sessions.all()) {
            RemotePeer remote = session.remote();
            if (remote != null && session.isOpen()) {
                byKey.put(
                        remote.peerKey(),
                        new Neighbor(remote.peerKey(), session.link().profile(), kind(session, remote)));
            }
        }
        return List.copyOf(byKey.values());
    }

    private Neighbor.Kind kind(Session session, RemotePeer remote) {
        if (remote.isServer() || host.config().isServer()) {
            return Neighbor.Kind.SERVER;
        }
        return switch (session.origin()) {
            case CONFIGURED -> Neighbor.Kind.CONFIGURED;
            case FORCED -> Neighbor.Kind.FORCED;
            case CHOSEN -> Neighbor.Kind.CHOSEN;
        };
    }

    @Override
    public boolean hasDiscoveredLinks() {
        return !identified.isEmpty();
    }

    @Override
    public void whenChanged(Runnable next) {
        listener = next;
    }

    void notifyListener() {
        listener.run();
    }

    @Override
    public void configure(ChooserSettings next, long group) {
        settings = next;
        syncGroup = group;
    }

    @Override
    public void dial(Candidate candidate, DialListener attempt) {
        Origin origin = candidate.isForced() ? Origin.FORCED : Origin.CHOSEN;
        host.deliveries().expectRemotePeer();
        new DiscoveredDial(host.env(), candidate.addresses(), attempt, (dial, link) -> start(dial, link, origin))
                .start();
    }

    private Session start(DiscoveredDial dial, Link link, Origin origin) {
        Session session = sessions.open(link, origin);
        dials.put(session, dial);
        return session;
    }

    @Override
    public void drop(PeerKey peer, String reason) {
        sessions.with(peer).stream()
                .filter(DiscoveredLinks::isDiscovered)
                .forEach(session -> session.fail(FaultCode.DUPLICATE, reason));
    }

    @Override
    public void disconnect(Predicate<String> transports, String reason) {
        sessions.all().stream()
                .filter(session ->
                        isDiscovered(session) && transports.test(session.link().transport()))
                .forEach(session -> session.fail(FaultCode.STOPPING, reason));
    }

    static boolean isDiscovered(Session session) {
        return session.origin() != Origin.CONFIGURED;
    }

    // ---- the life of a session

    /** Fails the new session, or an older one with the same peer, if it must not continue. */
    void onHello(Session session, RemotePeer remote) {
        if (isDiscovered(session)) {
            identified.add(session);
        }
        notifyListener();
        DiscoveredDial dial = dials.get(session);
        if (dial != null) {
            dial.onHello(session, remote);
        }
        if (remote.peerKey().equals(host.config().peerKey())) {
            return;
        }
        if (isDiscovered(session)) {
            rejectIfInOtherGroup(session);
            rejectIfFull(session, remote);
        }
        for (Session other : sessions.with(remote.peerKey())) {
            preferConfigured(session, other);
        }
    }

    private void rejectIfInOtherGroup(Session session) {
        long remoteGroup = session.remoteTerms().syncGroup();
        if (remoteGroup != syncGroup) {
            String text = "the peers are in the sync groups " + syncGroup + " and " + remoteGroup
                    + "; give them the same group, or configure the address";
            session.failing(new ConnectionFailure(ConnectionFailure.Kind.OTHER_SYNC_GROUP, text));
            session.fail(FaultCode.DENIED, text);
        }
    }

    private void rejectIfFull(Session session, RemotePeer remote) {
        LinkProfile profile = session.link().profile();
        long others = ChooserSettings.counted(neighbors(), profile).stream()
                .filter(neighbor -> !neighbor.key().equals(remote.peerKey()))
                .count();
        if (kind(session, remote) != Neighbor.Kind.SERVER && others >= settings.limit(profile)) {
            session.fail(
                    FaultCode.CAPACITY,
                    "peer " + host.config().peerKey() + " is at capacity with " + others
                            + " links to discovered peers; raise its " + ChooserSettings.limitName(profile)
                            + ", or configure its address");
        }
    }

    /**
     * Closes one of two equally good links. The link that the user has asked for stays, so that the
     * connection rule neither counts nor closes it.
     */
    private static void preferConfigured(Session a, Session b) {
        int order = a.origin().compareTo(b.origin());
        if (order != 0
                && !a.isEnded()
                && !b.isEnded()
                && a.link().profile() == b.link().profile()) {
            (order < 0 ? b : a).fail(FaultCode.DUPLICATE, DuplicateLinks.DUPLICATE);
        }
    }

    void onClosed(Session session, String reason) {
        identified.remove(session);
        notifyListener();
        DiscoveredDial dial = dials.remove(session);
        if (dial != null) {
            RemotePeer remote = session.remote();
            dial.onClosed(
                    session,
                    reason,
                    remote != null && !sessions.with(remote.peerKey()).isEmpty());
        }
    }
}
