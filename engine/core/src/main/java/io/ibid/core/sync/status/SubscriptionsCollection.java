package io.ibid.core.sync.status;

import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code system:sync_subscriptions}: all subscriptions of this database. Operators can add their own with INSERT and
 * remove those with DELETE. The application's subscriptions stay until the application cancels them. Any thread.
 */
final class SubscriptionsCollection implements SystemCollection {
    private final Subscriptions subscriptions;
    private final SyncStatus status;
    private final PastCompletions completions;
    private final Timers timers;
    private final Supplier<StatementOptions> options;

    /** The operators' subscriptions by row id. */
    private final ConcurrentSkipListMap<String, Subscriptions.Registered> inserted = new ConcurrentSkipListMap<>();

    /** The ids of deleted rows that the status snapshot may still contain. */
    private final ConcurrentSkipListSet<String> deleted = new ConcurrentSkipListSet<>();

    SubscriptionsCollection(
            Subscriptions subscriptions,
            SyncStatus status,
            PastCompletions completions,
            Timers timers,
            Supplier<StatementOptions> options) {
        this.subscriptions = subscriptions;
        this.status = status;
        this.completions = completions;
        this.timers = timers;
        this.options = options;
    }

    @Override
    public Object stamp(Published now) {
        return List.of(
                status.subscriptions(), subscriptions.admissions(), List.copyOf(deleted), completions.stamp(now));
    }

    @Override
    public String name() {
        return "sync_subscriptions";
    }

    /** Reflects a registration, an INSERT or a DELETE at once, although the loop applies it a little later. */
    @Override
    public List<Value.Struct> rows() {
        SortedSet<String> listed = new TreeSet<>();
        List<SubscriptionStatus> shown = new ArrayList<>();
        for (SubscriptionStatus subscription : status.subscriptions().all()) {
            String id = subscription.query().name();
            if (!deleted.contains(id)) {
                listed.add(id);
                shown.add(subscription);
            }
        }
        SortedMap<String, Subscriptions.Registered> unlisted = new TreeMap<>();
        for (Subscriptions.Registered registered : subscriptions.registered()) {
            String id = registered.query().name();
            if (!listed.contains(id)) {
                unlisted.merge(id, registered, (a, b) -> a.priority().compareTo(b.priority()) <= 0 ? a : b);
            }
        }
        for (Subscriptions.Registered waiting : unlisted.values()) {
            shown.add(SubscriptionStatus.waiting(waiting.query(), waiting.priority()));
        }
        return completions.rows(shown);
    }

    @Override
    public @Nullable DocumentId insert(Value.Struct row, Target.Conflict policy) {
        SubscriptionQuery query = parse(row);
        Priority priority = parsePriority(row.get("priority"));
        String id = query.name();
        if (!row.get("_id").equals(Value.MISSING) && !row.get("_id").equals(Value.of(id))) {
            throw invalid("its _id is derived from query and args; leave it out");
        }
        subscriptions.admit(query, priority);
        if (inserted.putIfAbsent(id, new Subscriptions.Registered(query, priority)) != null) {
            subscriptions.release(query, priority);
            if (policy == Target.Conflict.FAIL) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        "Identifier conflict on document " + Json.write(Value.of(id)) + ": using FAIL conflict policy");
            }
            return null;
        }
        deleted.remove(id);
        applyOnLoop(() -> subscriptions.add(query, priority));
        return DocumentId.of(Value.of(id));
    }

    private SubscriptionQuery parse(Value.Struct row) {
        for (int i = 0; i < row.size(); i++) {
            String field = row.name(i);
            if (!List.of("_id", "query", "args", "priority").contains(field)) {
                throw invalid("unknown field " + field + "; the fields are query, args and priority");
            }
        }
        if (!(row.get("query") instanceof Value.Text(String text))) {
            throw invalid("query must be a string, such as 'SELECT * FROM cars'");
        }
        Value given = row.get("args");
        boolean isAbsent = given instanceof Value.Missing || given.equals(Value.NULL);
        if (!((isAbsent ? Value.Struct.EMPTY : given) instanceof Value.Struct arguments)) {
            throw invalid("args must be an object");
        }
        SubscriptionQuery query = SubscriptionQuery.ofApplication(text, options.get(), arguments);
        if (query.isSystem()) {
            throw invalid("system: collections are not synced");
        }
        return query;
    }

    private static Priority parsePriority(Value given) {
        if (given instanceof Value.Missing || given.equals(Value.NULL)) {
            return Priority.NORMAL;
        }
        Priority priority = given instanceof Value.Text(String text) ? Priority.named(text) : null;
        if (priority == null) {
            throw invalid("priority must be " + Priority.CHOICES);
        }
        return priority;
    }

    private static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.QUERY_EVALUATION, "Cannot insert the subscription: " + cause);
    }

    @Override
    public boolean delete(DocumentId id) {
        if (!(id.value() instanceof Value.Text(String name))) {
            return false;
        }
        Subscriptions.Registered removed = inserted.remove(name);
        if (removed == null) {
            return false;
        }
        deleted.add(name);
        applyOnLoop(() -> subscriptions.remove(removed.query(), removed.priority()));
        subscriptions.release(removed.query(), removed.priority());
        timers.after(0, () -> deleted.remove(name));
        return true;
    }

    private void applyOnLoop(Runnable change) {
        timers.after(0, () -> {
            change.run();
            status.refresh();
        });
    }
}
