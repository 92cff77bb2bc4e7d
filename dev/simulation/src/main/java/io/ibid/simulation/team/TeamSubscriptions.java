package io.ibid.simulation.team;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The subscriptions that the app on one device registers at each start. At first they select everything. One thread. */
final class TeamSubscriptions {
    private static final List<Selection> WHOLE = TeamSchema.COLLECTIONS.stream()
            .map(name -> new Selection(name, "", record -> true))
            .toList();
    private static final List<Selection> PARTIAL = List.of(
            new Selection(
                    TeamSchema.WORK,
                    " WHERE _id.n = 0",
                    record -> TeamSchema.part(record.key(), "n").equals(Value.of(0))),
            new Selection(
                    TeamSchema.WORK,
                    " WHERE _id.job = 'roof'",
                    record -> TeamSchema.subjectOf(record.key()).equals(Value.of("roof"))),
            new Selection(
                    TeamSchema.JOBS, " WHERE assignee = 'ann'", record -> has(record, "assignee", Value.of("ann"))),
            new Selection(
                    TeamSchema.MEMBERS, " WHERE role = 'admin'", record -> has(record, "role", TeamSchema.ADMIN)));

    private final SimulatedPeer device;
    private final List<Selection> active = new ArrayList<>(WHOLE);

    /** @param condition restates the WHERE clause in plain Java */
    private record Selection(String collection, String where, Predicate<Record> condition) {
        String text() {
            return "SELECT * FROM " + collection + where;
        }
    }

    TeamSubscriptions(SimulatedPeer device, SplittableRandom random) {
        this.device = device;
        if (random.nextBoolean()) {
            Map<String, Priority> drawn = new HashMap<>();
            device.priorities = query -> drawn.computeIfAbsent(
                    query.name(), name -> Priority.values()[random.nextInt(Priority.values().length)]);
        }
    }

    private static boolean has(Record record, String field, Value value) {
        return record.isVisible(/* hideHusks= */ true)
                && record.row().field(Path.of(field)).equals(value);
    }

    List<String> queries() {
        return active.stream().map(Selection::text).toList();
    }

    boolean selects(DocumentKey key, @Nullable Record record) {
        return record != null
                && active.stream()
                        .anyMatch(selection -> selection.collection().equals(key.collection())
                                && selection.condition().test(record));
    }

    /** Registers or cancels some subscriptions of one collection. */
    void change(SplittableRandom random) {
        String collection = PARTIAL.get(random.nextInt(PARTIAL.size())).collection();
        Stream.concat(WHOLE.stream(), PARTIAL.stream())
                .filter(selection -> selection.collection().equals(collection) && random.nextBoolean())
                .forEach(this::toggle);
    }

    /** Registers the cancelled subscriptions of whole collections again. */
    void selectAll() {
        WHOLE.stream().filter(selection -> !active.contains(selection)).forEach(this::toggle);
    }

    private void toggle(Selection selection) {
        SimulatedPeer.Process process = Objects.requireNonNull(device.process());
        SubscriptionQuery query = SubscriptionQuery.ofCanonical(selection.text(), Value.Struct.EMPTY);
        if (active.remove(selection)) {
            process.unsubscribe(query);
        } else {
            active.add(selection);
            process.subscribe(query);
        }
    }
}
