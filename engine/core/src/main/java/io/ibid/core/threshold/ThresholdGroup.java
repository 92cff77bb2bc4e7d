package io.ibid.core.threshold;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a threshold enum that one test covers. A group extends from its first constant to that of the next group,
 * so every constant belongs to exactly one. {@link QueryThreshold} has a single test, and no groups.
 */
public enum ThresholdGroup {
    STORE(StoreThreshold.values()[0]),
    FEED(StoreThreshold.FEEDS),
    REPLICATION(StoreThreshold.LOG_FRAGMENT_BYTES),
    SELF_GRANT(StoreThreshold.RECORDED_LOGIN_BYTES),
    REFUSAL(StoreThreshold.REFUSED_USER_BYTES),
    DISK(DiskThreshold.values()[0]),
    TABLE(DiskThreshold.TABLE_BLOCK_BYTES),
    SYNC(SyncThreshold.values()[0]),
    RELAY(SyncThreshold.SIGNED_BATCH_VERSIONS),
    PERMIT(SyncThreshold.DEVICE_CACHED_SIGNED_VERSIONS),
    DIAGNOSIS(SyncThreshold.REJECTION_REPORTED_MS),
    MEMBERSHIP(SyncThreshold.SET_VALUES),
    CHANNEL(ChannelThreshold.values()[0]),
    ROUTE(ChannelThreshold.ROUTE_HOPS),
    TRANSPORT(TransportThreshold.values()[0]),
    PRIVACY(TransportThreshold.RESUMABLE_SESSIONS),
    LOGIN(TransportThreshold.PERMISSIONS_BYTES),
    CHOOSER(TransportThreshold.SUMMARY_TOPICS),
    SCAN(TransportThreshold.HEARD_DEVICES),
    AIRTIME(TransportThreshold.PRESENCE_BURST_BYTES);

    @SuppressWarnings("ImmutableEnumChecker") // an enum constant
    private final Threshold first;

    ThresholdGroup(Threshold first) {
        this.first = first;
    }

    public Threshold[] members() {
        List<Threshold> all = Stream.<Threshold[]>of(
                        StoreThreshold.values(),
                        DiskThreshold.values(),
                        SyncThreshold.values(),
                        ChannelThreshold.values(),
                        TransportThreshold.values())
                .flatMap(Arrays::stream)
                .toList();
        int next = ordinal() + 1;
        int end = next < values().length ? all.indexOf(values()[next].first) : all.size();
        return all.subList(all.indexOf(first), end).toArray(new Threshold[0]);
    }
}
