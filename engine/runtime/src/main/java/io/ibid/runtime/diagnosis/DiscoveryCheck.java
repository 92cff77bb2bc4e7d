package io.ibid.runtime.diagnosis;

import io.ibid.core.sync.status.SyncFacts;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.LanStatus;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Explains why discovery on the LAN finds no peer. Discovery is on by default and networks are shared, so a peer that
 * has a connection reports nothing about the announcements that it receives or misses.
 */
final class DiscoveryCheck {
    private DiscoveryCheck() {}

    static List<Finding> findings(Facts facts) {
        boolean hasPeer = !facts.sync().neighbours().stream().allMatch(SyncFacts.Neighbour::actsAsServer);
        Finding finding = hasPeer ? null : facts.isAlone() ? whyAlone(facts) : whyDeaf(facts);
        return finding == null ? List.of() : List.of(finding);
    }

    /** Returns whether the peer dials a server. Its login is then in flight, or that connection has a finding of its own. */
    private static boolean dialsServer(Facts facts) {
        return facts.sync().addresses().stream().anyMatch(status -> ServerAddress.isUrl(status.address()));
    }

    private static @Nullable Finding whyAlone(Facts facts) {
        LanStatus lan = facts.lan();
        return switch (lan.state()) {
            case STOPPED, DISABLED -> null;
            case NO_CREDENTIAL ->
                facts.login() != Facts.OwnLogin.NO_DEFECT || dialsServer(facts)
                        ? null
                        : new Finding(
                                Cause.NO_CREDENTIAL,
                                "This peer does not search the LAN, because it has neither a shared key nor a login.");
            case NO_INTERFACE ->
                new Finding(
                        Cause.DISCOVERY_FAILED,
                        "This peer cannot search the LAN, because no network interface is up and allowed.");
            case FAILED -> whyFailed(lan);
            case ON -> lan.census().neighbours() > 0 ? null : whyNobodyIsFound(facts);
        };
    }

    /** Returns a finding that names the peers that come closest to being neighbours. */
    private static Finding whyNobodyIsFound(Facts facts) {
        if (facts.isFirstSearch()) {
            return new Finding(Cause.CONNECTING, "This peer has only just begun to search the LAN.");
        }
        LanStatus.Census heard = facts.lan().census();
        if (!heard.otherSyncGroups().isEmpty()) {
            String groups = heard.otherSyncGroups().stream()
                    .limit(3)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            return new Finding(
                    Cause.OTHER_SYNC_GROUP,
                    "This peer is in sync group " + facts.syncGroup()
                            + ", and the peers of its database on the LAN are in another sync group (" + groups + ").");
        }
        if (heard.otherDatabases() > 0) {
            return new Finding(
                    Cause.OTHER_DATABASE,
                    "The peers on the LAN that have this peer's key all belong to another database.");
        }
        if (heard.otherCredentials() > 0) {
            return new Finding(
                    Cause.OTHER_KEY,
                    "The peers on the LAN all have another shared key, or have logged in at another server or database.");
        }

        Finding deaf = whyDeaf(facts);
        return deaf != null
                ? deaf
                : new Finding(
                        Cause.NO_PEER_FOUND,
                        "This peer hears no other on " + interfaces(facts)
                                + ": none is running, or the network blocks multicast.");
    }

    private static @Nullable Finding whyDeaf(Facts facts) {
        LanStatus lan = facts.lan();
        if (lan.state() == LanStatus.State.FAILED) {
            return whyFailed(lan);
        }
        boolean isDeaf = lan.state() == LanStatus.State.ON
                && LanStatus.decisive(lan.networks()).stream().noneMatch(LanStatus.Network::hearsItself)
                && !facts.isFirstSearch();
        return isDeaf
                ? new Finding(
                        Cause.MULTICAST_BLOCKED,
                        "Multicast is blocked on this device: it does not even hear its own announcement on "
                                + interfaces(facts) + ".")
                : null;
    }

    /**
     * Returns the finding for a failed discovery. If discovery has interfaces, it has opened its ports, so only sending
     * can have failed.
     */
    private static Finding whyFailed(LanStatus lan) {
        return lan.networks().isEmpty()
                ? new Finding(Cause.DISCOVERY_FAILED, "This peer cannot search the LAN (" + lan.error() + ").")
                : new Finding(
                        Cause.MULTICAST_BLOCKED,
                        "Multicast is blocked on this device: it cannot send its announcement (" + lan.error() + ").");
    }

    private static String interfaces(Facts facts) {
        return LanStatus.decisive(facts.lan().networks()).stream()
                .map(LanStatus.Network::name)
                .collect(Collectors.joining(", "));
    }
}
