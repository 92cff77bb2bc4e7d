package io.ibid.core.sync.send;

import io.ibid.core.store.record.Record;

/**
 * Decides which tombstones count as expired in a reconciliation. The receiver gets such a tombstone only if it holds a
 * version of the document. Otherwise it would purge the tombstone within a day, and fetch it again. Immutable.
 *
 * @param hour the hour since 1970 of the oldest tombstones that have not expired
 */
record TombstoneHorizon(long hour) {
    /** @param keepsFrom the hour of the oldest tombstones that the peer keeps; 0 if it keeps all */
    record Party(boolean isServer, long keepsFrom) {}

    static TombstoneHorizon of(Party sender, Party receiver, boolean isAntiEntropy) {
        if (sender.isServer && !receiver.isServer) {
            // A device keeps no tombstone longer than its server, whatever it has announced.
            return new TombstoneHorizon(Math.max(sender.keepsFrom, receiver.keepsFrom));
        }
        if (!isAntiEntropy) {
            // However old a deletion is, this may be its first way towards a server.
            return new TombstoneHorizon(0);
        }
        return new TombstoneHorizon(
                receiver.isServer ? receiver.keepsFrom : Math.max(sender.keepsFrom, receiver.keepsFrom));
    }

    boolean hasExpired(Record record) {
        return record.isTombstone() && record.tombstoneHour() < hour;
    }
}
