package io.ibid.core.refusal;

import io.ibid.core.attachment.store.Collector;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Value;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The collection {@code system:refused} of a server, and the expiry of its rows. Any thread may read. */
public final class RefusedWork implements RefusalKeeper, SystemCollection {
    private static final Logger log = Logs.of(RefusedWork.class);
    private static final int DOCUMENTS_PER_STEP = 500;

    private final Database database;

    private RefusedWork(Database database) {
        this.database = database;
    }

    /** Lets a server keep what it refuses. Called before sync starts. */
    public static void installIn(Database database) {
        RefusedWork work = new RefusedWork(database);
        database.store().register(work);
        database.sync().access().setRefusalKeeper(work);
    }

    /** Scans the list. Returns its rows, the oldest first. */
    public static List<RefusedRow> listed(Published now, long nowMs) {
        List<RefusedRow> rows = new ArrayList<>();
        RefusedTable.scan(now.image().snapshot(), "", (hash, versions) -> {
            versions.forEach(
                    version -> Stream.ofNullable(rowOf(now, version, nowMs)).forEach(rows::add));
            return true;
        });
        rows.sort(Comparator.comparingLong(RefusedRow::listedAtMs));
        return rows;
    }

    /** Returns whether these rows, which are the whole list, leave no room for some user's work. */
    public static boolean isAtQuota(List<RefusedRow> rows) {
        RefusalQuota quota = new RefusalQuota();
        rows.forEach(row -> quota.add(row.details(), 1));
        return !rows.stream().allMatch(row -> quota.hasRoomFor(row.details().userId()));
    }

    /** Returns null if the version is closed, has expired, or has arrived in another way. */
    static @Nullable RefusedRow rowOf(Published now, RefusedVersion version, long nowMs) {
        RefusedVersion.Details details = version.details();
        return details == null
                        || StoreThreshold.REFUSED_MS.isExceededBy(nowMs - version.listedAtMs())
                        || version.version().isAtMost(arrived(now, details.document()))
                ? null
                : new RefusedRow(version.id(), version.listedAtMs(), details);
    }

    /** Returns the events of a document that the server has, or has evicted. */
    static VersionVector arrived(Published now, DocumentKey key) {
        Record stored = now.record(key);
        EvictedVersion evicted = EvictedVersion.find(now.image(), key);
        return (stored == null ? VersionVector.EMPTY : stored.vv())
                .join(evicted == null ? VersionVector.EMPTY : evicted.version());
    }

    /** Rows also expire, which may show a minute late. */
    @Override
    public Object stamp(Published now) {
        return List.of(now.stamp(), database.clock().wallMs() / 60_000);
    }

    @Override
    public String name() {
        return "refused";
    }

    /** Each row's documents are read with the row, so a scan does not hold them all. */
    @Override
    public List<Value.Struct> rows() {
        List<RefusedRow> listed;
        try (Published now = database.published()) {
            listed = listed(now, database.clock().wallMs());
        }
        return new AbstractList<>() {
            @Override
            public Value.Struct get(int index) {
                try (Published now = database.published()) {
                    return listed.get(index).toValue(now);
                }
            }

            @Override
            public int size() {
                return listed.size();
            }
        };
    }

    @Override
    public Collector collectFrom(PeerKey device, String userId) {
        return new RefusalCollector(database.writer(), device, userId);
    }

    @Override
    public void expire() {
        try (Published now = database.published()) {
            if (!RefusedTable.isEmpty(now.image().snapshot())) {
                expireFrom("");
            }
        }
    }

    private void expireFrom(String first) {
        List<String> visited = new ArrayList<>();
        database.writer().submit(head -> expire(head, first, visited), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Dropping expired refused work failed, and is retried at the next run: {}", cause.getMessage());
            } else if (visited.size() == DOCUMENTS_PER_STEP) {
                expireFrom(visited.getLast());
            }
        });
    }

    private static Change expire(Head head, String first, List<String> visited) {
        long nowMs = head.wallMs();
        List<SidePut> puts = new ArrayList<>();
        RefusedTable.scan(head.newest().image().snapshot(), first, (hash, versions) -> {
            List<RefusedVersion> kept = versions.stream()
                    .filter(version -> !StoreThreshold.REFUSED_REMEMBERED_MS.isExceededBy(nowMs - version.listedAtMs()))
                    .map(version -> rowOf(head.newest(), version, nowMs) == null ? version.closed() : version)
                    .toList();
            puts.addAll(RefusedTable.replacement(hash, versions, kept));
            visited.add(hash);
            return visited.size() < DOCUMENTS_PER_STEP;
        });
        return puts.isEmpty() ? Change.NOTHING : head.localState(puts);
    }
}
