package io.ibid.simulation.team;

import io.ibid.simulation.network.VirtualTime;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;

/** Decides whether the server must know who has made a write. docs/internals/removals.md lists the limits. One thread. */
final class KnownAuthors {
    private final VirtualTime time;
    private final Map<String, DeviceUsers> byAddress = new HashMap<>();

    /** How far each clock that was read has been ahead of the virtual time. */
    private final LongSummaryStatistics offsetsMs = new LongSummaryStatistics();

    private static final class DeviceUsers {
        /** Each change of the user, by the virtual microsecond at which the server has issued the login. */
        private final TreeMap<Long, String> changes = new TreeMap<>();

        private boolean isStoreKnown;
        private boolean mayHaveLostLogins;
    }

    KnownAuthors(VirtualTime time) {
        this.time = time;
    }

    private DeviceUsers on(String device) {
        return byAddress.computeIfAbsent(device, first -> new DeviceUsers());
    }

    void onClockRead(long wallMs) {
        offsetsMs.accept(wallMs - time.nowUs() / 1_000);
    }

    void onIssued(String device, String user) {
        TreeMap<Long, String> changes = on(device).changes;
        if (changes.isEmpty() || !changes.lastEntry().getValue().equals(user)) {
            changes.put(time.nowUs(), user);
        }
    }

    void onSynced(String device) {
        on(device).isStoreKnown = true;
    }

    void onDeviceRestored(String device) {
        on(device).isStoreKnown = false;
    }

    void onServerRestored() {
        for (DeviceUsers users : byAddress.values()) {
            users.isStoreKnown = false;
            users.mayHaveLostLogins = true;
        }
    }

    boolean knows(String device, String author, long writtenUs) {
        DeviceUsers users = on(device);
        if (!users.isStoreKnown || users.changes.size() == 1) {
            return users.isStoreKnown;
        }
        long skewUs = (offsetsMs.getMax() - offsetsMs.getMin() + 1) * 1_000;
        Map.Entry<Long, String> login = users.changes.floorEntry(writtenUs + skewUs);
        return !users.mayHaveLostLogins
                && login != null
                && login.getValue().equals(author)
                && login.getKey() < writtenUs - skewUs;
    }
}
