package io.ibid.simulation.team;

import io.ibid.core.crdt.UserMark;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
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

        /** The stores that the server may have heard of, the oldest first. */
        private final List<StoreId> stores = new ArrayList<>();

        private final Set<StoreId> synced = new HashSet<>();
        private boolean hasSwitchedOffline;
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

    void onSwitchedOffline(String device) {
        on(device).hasSwitchedOffline = true;
    }

    /** Called when a login or a HELLO names the store. */
    void onNamed(String device, StoreId store) {
        if (!on(device).stores.contains(store)) {
            on(device).stores.add(store);
        }
    }

    void onSynced(String device, StoreId store) {
        onNamed(device, store);
        on(device).synced.add(store);
    }

    void onServerRestored() {
        for (DeviceUsers users : byAddress.values()) {
            users.synced.clear();
            users.mayHaveLostLogins = true;
        }
    }

    /** @param store the id that the device's store had at the write */
    boolean knows(String device, StoreId store, String author, long hlc, long writtenUs) {
        DeviceUsers users = on(device);
        if (!users.synced.contains(store)
                || users.stores.size() - users.stores.indexOf(store) > StoreThreshold.RECORDED_STORES.value()) {
            return false;
        }
        if (users.changes.size() == 1
                || (!users.mayHaveLostLogins && UserMark.of(author).isOn(hlc))) {
            return true;
        }
        long skewUs = (offsetsMs.getMax() - offsetsMs.getMin() + 1) * 1_000;
        Map.Entry<Long, String> login = users.changes.floorEntry(writtenUs + skewUs);
        return !users.mayHaveLostLogins
                && !users.hasSwitchedOffline
                && login != null
                && login.getValue().equals(author)
                && login.getKey() < writtenUs - skewUs;
    }
}
