package io.ibid.peer.threshold;

import io.ibid.core.threshold.Threshold;

/** Thresholds of discovery on the local network. */
public enum DiscoveryThreshold implements Threshold {
    /** Size of a received mDNS packet; a longer one is ignored. */
    MDNS_PACKET_BYTES(Range.limit(1_500)),
    /** Network interfaces in use; those of containers, and the newest, are left out first. */
    MDNS_INTERFACES(Range.limit(32)),
    /** The longest time between two queries, which is reached while the neighbours do not change. */
    MDNS_QUERY_INTERVAL_MS(Range.limit(60_000)),
    /** Services of one interface that a query lists as known answers; further ones respond to every query. */
    MDNS_CACHED_SERVICES(Range.limit(1_024)),
    /** Services of one interface whose TXT record is being queried; further ones wait for their next response. */
    MDNS_UNRESOLVED_SERVICES(Range.limit(128)),
    /**
     * A jump of the clock between two scans of the interfaces that means the device has slept; discovery then starts
     * afresh.
     */
    SLEEP_GAP_MS(Range.limit(10_000)),

    /** Addresses in one announcement, so that it fits one string of a TXT record. */
    ANNOUNCED_ADDRESSES(Range.limit(6)),
    /**
     * The longest time for which an announcement stays valid unless it is repeated, even if it specifies a longer one.
     */
    ANNOUNCEMENT_TTL_MS(Range.limit(120_000)),
    /** Announcements of neighbours that are kept; further ones are ignored until others expire. */
    NEIGHBOUR_ANNOUNCEMENTS(Range.limit(1_024)),
    /** Announcements that are counted for each reason not to dial: another credential, database or sync group. */
    FOREIGN_ANNOUNCEMENTS(Range.limit(64)),

    /** Neighbours that are remembered across restarts; those heard longest ago are dropped. */
    REMEMBERED_NEIGHBOURS(Range.limit(32)),
    /** Time after its last announcement for which a neighbour is remembered. */
    REMEMBERED_NEIGHBOUR_MS(Range.limit(7 * 24 * 3_600_000L));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    DiscoveryThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
