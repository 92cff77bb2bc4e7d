package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.shared.RecentChanges;
import io.ibid.core.sync.wire.ByLane;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lanes of one direction, from the supplier's end: the live one, for queries of which the partner has everything, and a backfill for each
 * set of queries that is still behind. So a long download holds up nothing that is up to date. Loop only.
 */
final class SendLanes {
    private final StoreId partner;
    private final Supplier<Suspects> suspects;
    private final Function<SendCredit, SendStream> streams;
    /** By lane; they outlive the lanes. */
    private final ByLane<SendCredit> credits = new ByLane<>();

    private final RecentChanges fresh;
    private final Evictions evictions = new Evictions();
    private final SendLane live;
    private List<SendLane> backfills = List.of();
    private long passedOver;

    SendLanes(
            StoreId partner,
            RecentChanges fresh,
            Supplier<Suspects> suspects,
            Function<SendCredit, SendStream> streams) {
        this.partner = partner;
        this.fresh = fresh;
        this.suspects = suspects;
        this.streams = streams;
        this.live = lane(0);
    }

    private SendLane lane(int number) {
        return new SendLane(
                streams.apply(credits.get(number, SendCredit::new)), partner, suspects.get(), fresh, evictions);
    }

    SendLane live() {
        return live;
    }

    List<SendLane> backfills() {
        return backfills;
    }

    /** The live one first. */
    List<SendLane> all() {
        List<SendLane> all = new ArrayList<>();
        all.add(live);
        all.addAll(backfills);
        return all;
    }

    /** A lane for queries that are behind: a free one, or when there is none the last. */
    SendLane backfill() {
        int number = 1;
        while (number < Limits.LANES && isOpen(number)) {
            number++;
        }
        if (number == Limits.LANES) {
            return backfills.getLast();
        }
        SendLane lane = lane(number);
        backfills = Stream.concat(backfills.stream(), Stream.of(lane)).toList();
        return lane;
    }

    private boolean isOpen(int number) {
        return backfills.stream().anyMatch(lane -> lane.number() == number);
    }

    /** The backfill has caught up with the live lane: its queries are live from now on. */
    void join(SendLane backfill) {
        backfill.stream().cut();
        live.interest().takeOver(backfill.interest());
        backfills = backfills.stream().filter(lane -> lane != backfill).toList();
        passedOver += backfill.cursor().passedOver();
    }

    void on(Message.Credit more) {
        SendCredit credit = credits.find(more.lane());
        if (credit == null) {
            throw new ProtocolException("CREDIT on lane " + more.lane() + ", which was never open");
        }
        credit.on(more);
    }

    /** The lane on which a query travels. */
    SendLane of(long query) {
        return all().stream()
                .filter(lane -> lane.interest().has(query))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no lane has query " + query));
    }

    void removed(List<Long> queries) {
        all().forEach(lane -> lane.interest().removeAll(queries));
    }

    boolean concern(String collection) {
        return all().stream().anyMatch(lane -> lane.interest().concerns(collection));
    }

    /** Whether a query of any lane selects the document. */
    boolean select(Record record) {
        return all().stream()
                .anyMatch(lane -> lane.interest().selects(record.key().collection(), record));
    }

    /** The collections of all queries; null for all user collections. */
    @Nullable
    SortedSet<String> collections() {
        SortedSet<String> collections = new TreeSet<>();
        for (SendLane lane : all()) {
            SortedSet<String> some = lane.interest().collections();
            if (some == null) {
                return null;
            }
            collections.addAll(some);
        }
        return collections;
    }

    /** What the partner has evicted in this session. */
    Evictions evictions() {
        return evictions;
    }

    /** Where the partner is on each lane that has queries. */
    List<BacklogEstimate.Place> places() {
        return all().stream()
                .filter(lane -> lane.interest().size() > 0)
                .map(lane -> lane.cursor().place())
                .toList();
    }

    /** The partner has evicted some. */
    void on(Message.Forget forget) {
        evictions.on(forget);
        forget.documents().forEach(this::forgotten);
    }

    /** How many documents that the remote peer has evicted wait to be sent again. */
    int queuedEvictions() {
        return all().stream().mapToInt(lane -> lane.cursor().queuedEvictions()).sum();
    }

    /** The partner has evicted it. */
    void forgotten(DocumentKey key) {
        evictions.add(key);
        for (SendLane lane : all()) {
            if (lane.interest().concerns(key.collection())) {
                lane.cursor().forgotten(key);
            }
        }
    }

    /** Documents that no query selects. */
    long passedOver() {
        return passedOver
                + all().stream().mapToLong(lane -> lane.cursor().passedOver()).sum();
    }

    /** Whether the partner has no query complete yet, and will have one soon. */
    boolean areAllBehind() {
        return live.interest().size() == 0 && !backfills.isEmpty();
    }

    boolean areEmpty() {
        return all().stream().allMatch(lane -> lane.stream().isEmpty());
    }
}
