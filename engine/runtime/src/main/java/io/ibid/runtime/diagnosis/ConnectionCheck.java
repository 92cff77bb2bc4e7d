package io.ibid.runtime.diagnosis;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.LoginHeldException;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.core.sync.status.Rejection;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.Addresses;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains the connections that fail: those to configured addresses, those to discovered peers, and those that remote
 * peers attempt.
 */
final class ConnectionCheck {
    /**
     * The failures that prove no fault, because a switched-off device, a port scanner or a load balancer's probe causes
     * them too.
     */
    private static final Set<Kind> INCONCLUSIVE = EnumSet.of(
            Kind.UNKNOWN_HOST,
            Kind.REFUSED,
            Kind.NO_RESPONSE,
            Kind.NOT_A_PEER,
            Kind.CLOSED,
            Kind.ABANDONED,
            Kind.OTHER);

    private static final ConnectionFailure NO_ROOM =
            new ConnectionFailure(Kind.AT_CAPACITY, "this peer has as many discovered links as it may");

    /** @param detail replaces the text of the failure, if that text is too vague */
    private record Explanation(
            Cause cause, String because, @Nullable String detail) {
        Explanation(Cause cause, String because) {
            this(cause, because, null);
        }
    }

    private final Facts facts;
    private final List<Finding> findings = new ArrayList<>();

    private ConnectionCheck(Facts facts) {
        this.facts = facts;
    }

    static List<Finding> findings(Facts facts) {
        ConnectionCheck check = new ConnectionCheck(facts);
        check.checkOwnLogin();
        check.checkHasTransport();
        facts.sync().addresses().forEach(check::checkConfigured);
        facts.candidates().stream()
                .filter(status -> !status.source().equals(Addresses.REMEMBERED_SOURCE))
                .forEach(check::checkDiscovered);
        facts.sync().rejections().forEach(check::checkIncoming);
        return check.findings;
    }

    private void checkOwnLogin() {
        switch (facts.login()) {
            case NO_DEFECT -> {}
            case EXPIRED ->
                findings.add(new Finding(
                        Cause.LOGIN_EXPIRED,
                        "This peer's login expired at "
                                + Instant.ofEpochMilli(facts.sync().grant().expiresAtMs())
                                + ", so no other peer accepts it."));
            case REVOKED ->
                findings.add(new Finding(
                        Cause.LOGIN_REVOKED,
                        "This peer's login has ended before its expiry, so it was probably revoked."));
        }
    }

    private void checkHasTransport() {
        if (facts.isAlone()
                && !facts.usesNetwork()
                && facts.candidates().isEmpty()
                && facts.radios().stream().noneMatch(RadioCheck::isTransport)) {
            findings.add(
                    new Finding(
                            Cause.NO_TRANSPORT,
                            "This peer is connected to nobody: it has no address to connect to and no port for peers, does not search the LAN, and has no radio that is enabled and has a driver and an adapter."));
        }
    }

    private void checkConfigured(AddressStatus status) {
        PeerKey peer = status.peer();
        if (status.isConnected() || (peer != null && facts.isNeighbour(peer))) {
            return;
        }
        ConnectionFailure failure = status.failure();
        if (failure == null) {
            addConnecting(status.address(), peer);
        } else {
            addOutgoing(status.address(), peer, failure);
        }
    }

    /**
     * Reports a discovered peer that cannot be reached. An announcement on the LAN outlives its device, so a silent
     * peer there is reported only if this peer has no other connection. A peer on a radio was heard a moment ago.
     */
    private void checkDiscovered(CandidateStatus status) {
        String address = status.candidate().addresses().getFirst();
        switch (status.state()) {
            case CONNECTED, RELAYED, SELF -> {}
            case PENDING -> {
                if (facts.isAlone()) {
                    addConnecting(address, status.peer());
                }
            }
            case UNREACHABLE, REJECTED, AT_CAPACITY, OTHER_GROUP -> {
                // A candidate without a failure was never dialled, because this peer had no capacity for another link.
                ConnectionFailure failure = Objects.requireNonNullElse(status.failure(), NO_ROOM);
                if (failure.kind() == Kind.ABANDONED) {
                    if (facts.isAlone()) {
                        addConnecting(address, status.peer());
                    }
                } else if (facts.isAlone() || status.candidate().isForced() || isRadio(address) || isFault(failure)) {
                    addOutgoing(address, status.peer(), failure);
                }
            }
        }
    }

    /** Returns false for a peer of another sync group, because several groups share a network by design. */
    private static boolean isFault(ConnectionFailure failure) {
        return !INCONCLUSIVE.contains(failure.kind()) && failure.kind() != Kind.OTHER_SYNC_GROUP;
    }

    private void checkIncoming(Rejection rejection) {
        PeerKey peer = rejection.peer();
        Kind kind = rejection.failure().kind();
        boolean matters = isFault(rejection.failure()) || (kind == Kind.OTHER_SYNC_GROUP && facts.isAlone());
        if (!matters || kind == Kind.SELF || (peer != null && facts.isInMesh(peer))) {
            return;
        }
        String who = peer == null ? "A peer" : Sentences.capitalized(facts.name(peer));
        String subject =
                who + " at " + rejection.host() + " cannot connect to this " + (facts.isServer() ? "server" : "peer");
        add(subject, rejection.host(), peer, rejection.failure());
    }

    private void addConnecting(String address, @Nullable PeerKey peer) {
        findings.add(new Finding(
                Cause.CONNECTING, "This peer is still connecting to " + address + ".", peer, address, null));
    }

    private void addOutgoing(String address, @Nullable PeerKey peer, ConnectionFailure failure) {
        String target = ServerAddress.isUrl(address)
                ? "the server at " + address
                : peer != null ? facts.name(peer) + " at " + address : address;
        add("This peer cannot connect to " + target, address, peer, failure);
    }

    private void add(String subject, String address, @Nullable PeerKey peer, ConnectionFailure failure) {
        if (failure.kind() == Kind.NO_CREDENTIAL && facts.login() != Facts.OwnLogin.NO_DEFECT) {
            return; // the finding about the login is more specific
        }
        Explanation explanation = explainAt(address, failure);
        String message = subject + ", because " + explanation.because() + ".";
        String detail = Objects.requireNonNullElse(explanation.detail(), Sentences.shortened(failure.text()));
        findings.add(new Finding(explanation.cause(), message, peer, address, null).withDetail(detail));
    }

    private static Explanation explainAt(String address, ConnectionFailure failure) {
        if (INCONCLUSIVE.contains(failure.kind())) {
            if (address.startsWith(Addresses.STREAM_PREFIX)) {
                return new Explanation(Cause.CONNECTION_FAILED, "no peer responds on that stream");
            }
            if (isRadio(address)) {
                String reasons = failure.kind() == Kind.CLOSED
                        ? "the link is cut, or the remote application denies it"
                        : "an adapter is full, or the device is at the edge of the range or has just left it";
                return new Explanation(Cause.RADIO_LINK_FAILED, reasons);
            }
        }
        return explain(failure, ServerAddress.isUrl(address));
    }

    private static boolean isRadio(String address) {
        return Stream.of(RadioKind.values()).anyMatch(kind -> address.startsWith(kind.transport() + ":"));
    }

    private static Explanation explain(ConnectionFailure failure, boolean isServer) {
        if (isServer && failure.text().contains(LoginHeldException.REASON)) {
            return new Explanation(Cause.LOGINS_HELD, "the server holds its logins after a restore");
        }
        Cause unreachable = isServer ? Cause.SERVER_UNREACHABLE : Cause.PORT_BLOCKED;
        return switch (failure.kind()) {
            case UNKNOWN_HOST ->
                new Explanation(
                        isServer ? Cause.SERVER_UNREACHABLE : Cause.WRONG_ADDRESS, "the host name does not resolve");
            case REFUSED -> new Explanation(unreachable, "the connection is refused");
            case NO_RESPONSE -> new Explanation(unreachable, "there is no response");
            case NOT_A_PEER ->
                new Explanation(Cause.WRONG_ADDRESS, "what listens there does not speak the sync protocol");
            case SELF -> new Explanation(Cause.WRONG_ADDRESS, "that is its own address");
            case UNTRUSTED_SERVER -> new Explanation(Cause.UNTRUSTED_SERVER, "TLS fails");
            case OTHER_KEY ->
                new Explanation(
                        Cause.OTHER_KEY, "the two do not have the same shared key, or only one has a key or a login");
            case OTHER_AUTHORITY ->
                new Explanation(
                        Cause.OTHER_KEY,
                        "the logins of the two do not match",
                        "they are of different servers or databases, or one is from before the server's CA was rotated and retired");
            case NO_CREDENTIAL -> new Explanation(Cause.NO_CREDENTIAL, "this peer has no credential");
            case LOGIN_REJECTED -> new Explanation(Cause.LOGIN_REJECTED, "the login is rejected");
            case LOGIN_EXPIRED -> new Explanation(Cause.LOGIN_EXPIRED, "a login has expired");
            case LOGIN_REVOKED -> new Explanation(Cause.LOGIN_REVOKED, "a login was revoked");
            case WRONG_CLOCK -> new Explanation(Cause.WRONG_CLOCK, "a wrong clock makes a login look invalid");
            case OTHER_DATABASE -> new Explanation(Cause.OTHER_DATABASE, "the two belong to different databases");
            case OTHER_SYNC_GROUP -> new Explanation(Cause.OTHER_SYNC_GROUP, "the two are in different sync groups");
            case INCOMPATIBLE -> new Explanation(Cause.INCOMPATIBLE_PEER, "the two disagree about the protocol");
            case COPY ->
                new Explanation(
                        Cause.COPIED_DEVICE, "both have the same device key: one folder is a copy of the other");
            case AT_CAPACITY -> new Explanation(Cause.AT_CAPACITY, "one of the two is at capacity");
            case DENIED -> new Explanation(Cause.CONNECTION_DENIED, "the connection is denied");
            case CLOSED ->
                isServer
                        ? new Explanation(Cause.SERVER_UNREACHABLE, "the connection is closed without a response")
                        : new Explanation(
                                Cause.CONNECTION_FAILED,
                                "the other side closes the connection without a reason",
                                "its application denies it, or a proxy blocks the port");
            case ABANDONED -> new Explanation(unreachable, "handshakes get no response or are cut off");
            case OTHER ->
                new Explanation(isServer ? Cause.SERVER_UNREACHABLE : Cause.CONNECTION_FAILED, "the attempt fails");
        };
    }
}
