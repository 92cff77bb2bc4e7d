package io.ibid.bridge.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.query.legacy.LegacyWrites;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.ChangedValues;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import java.util.Collections;
import org.slf4j.Logger;

/**
 * The calls that translate the operations of the query builder to DQL. An SDK passes each reply to {@code
 * store.execute}, {@code store.observe} or {@code sync.subscribe}, so the statements keep the order and the limits of
 * all others.
 */
final class QueryBuilderCalls {
    private static final Logger LOG = Logs.of("io.ibid.legacy");

    private enum Action {
        SELECT,
        SUBSCRIBE,
        REMOVE,
        EVICT
    }

    private record SortKey(Value.Struct arguments) implements Fields {}

    private QueryBuilderCalls() {}

    static void register(Calls calls) {
        calls.register("builder.find", request -> request.reply(Value.of(find(request))));
        calls.register(
                "builder.upsert",
                request -> request.reply(
                        Value.of(LegacyWrites.upsert(request.text("collection"), Collections.emptySortedMap()))));
    }

    private static String find(Call request) {
        LegacySelection selection = selectionOf(request);
        return switch (request.choice("action", Action.values())) {
            case SELECT -> selection.select();
            case SUBSCRIBE -> {
                String warning = selection.subscriptionWarning();
                if (warning != null) {
                    LOG.warn(warning);
                }
                yield selection.subscription();
            }
            case REMOVE -> selection.delete();
            case EVICT -> selection.evict();
        };
    }

    private static LegacySelection selectionOf(Call request) {
        String collection = request.text("collection");
        LegacySelection selection = request.has("condition")
                ? ChangedValues.warnIfRounded(
                        LegacySelection.matching(collection, request.text("condition"), request.queryArguments()))
                : LegacySelection.all(collection);
        if (request.has("sort")) {
            selection = sorted(selection, request.arguments().get("sort"));
        }
        if (request.has("limit")) {
            selection = selection.limited((int) request.integer("limit", Integer.MIN_VALUE, Integer.MAX_VALUE));
        }
        if (request.has("offset")) {
            selection = selection.offset((int) request.integer("offset", 0, Integer.MAX_VALUE));
        }
        return selection;
    }

    private static LegacySelection sorted(LegacySelection selection, Value keys) {
        if (!(keys instanceof Value.Array array
                && array.elements().stream().allMatch(Value.Struct.class::isInstance))) {
            throw Fields.invalid("sort", "an array of objects");
        }
        LegacySelection sorted = selection;
        for (Value element : array.elements()) {
            SortKey key = new SortKey((Value.Struct) element);
            sorted = sorted.sorted(key.text("path"), key.flag("isDescending"));
        }
        return sorted;
    }
}
