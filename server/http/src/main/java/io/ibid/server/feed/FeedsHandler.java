package io.ibid.server.feed;

import io.helidon.http.HeaderNames;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The routes that create, show, change and delete the change feeds of a database. */
public final class FeedsHandler {
    /** A name is also a label of metrics, and a part of a thread's name. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    static final long RETENTION_BYTES_MIN = 1 << 10;
    static final long RETENTION_BYTES_DEFAULT = 1 << 30;
    private static final long RETENTION_BYTES_MAX = 1L << 50;

    /** The fields of a sink that say where it sends. */
    private static final List<String> DESTINATION = List.of("type", "url", "brokers", "topic");

    private static final long UNNAMED = -1;

    private final PerDatabase<Feeds> feeds;
    private final PerDatabase<ApiKeys> keys;
    private final SinkTypes types;
    private final AuditLog audit;
    private final InstantSource clock;

    public FeedsHandler(
            PerDatabase<Feeds> feeds, PerDatabase<ApiKeys> keys, SinkTypes types, AuditLog audit, InstantSource clock) {
        this.feeds = feeds;
        this.keys = keys;
        this.types = types;
        this.audit = audit;
        this.clock = clock;
    }

    public void create(Exchange exchange) throws InterruptedException {
        Value body = exchange.readBody();
        try {
            Fields request = new Fields(object(body));
            request.allowOnly("name", "collection", "condition", "backfill", "authors", "retentionBytes", "sink");
            FeedDefinition definition = definition(exchange, request);
            feeds.of(exchange.database()).create(definition, request.flag("backfill"));
            respond(
                    exchange,
                    201,
                    "feed.create",
                    definition.name(),
                    generated(request.object("sink"), definition.sink()));
        } catch (IbidException e) {
            throw named("cannot create the feed: ", e);
        }
    }

    private FeedDefinition definition(Exchange exchange, Fields request) {
        String name = request.text("name");
        if (!NAME.matcher(name).matches()) {
            throw Fields.invalid("the name must have 1 to 64 letters, digits, dots, hyphens or underscores,"
                    + " and begin with a letter or a digit");
        }
        boolean hideHusks = exchange.database().open().parameters().get(Catalogue.HIDE_HUSKED_DOCUMENTS);
        return new FeedDefinition(
                name,
                new FeedDefinition.Source(
                        request.optionalText("collection"),
                        request.optionalText("condition"),
                        hideHusks,
                        exchange.database().open().parameters().get(Catalogue.SCHEMA)),
                request.number("retentionBytes", RETENTION_BYTES_MIN, RETENTION_BYTES_MAX, RETENTION_BYTES_DEFAULT),
                clock.millis(),
                configure(exchange, Value.Struct.EMPTY, request.object("sink")),
                !request.has("authors") || request.flag("authors"));
    }

    /**
     * Validates a sink, and returns the configuration to store.
     *
     * @param before the stored configuration, whose fields are kept unless the request sets them
     */
    private Value.Struct configure(Exchange exchange, Value.Struct before, Value.Struct request) {
        SinkSecrets.requireComplete(before, request);
        Value.Struct sink = merge(before, request);
        SinkType type = types.of(sink);
        Role role = exchange.principal().role();
        Value.Struct configured = type.configure(new Fields(sink), role);
        FeedHosts allowed = FeedHosts.of(exchange.database().configuration());
        if (DESTINATION.stream().anyMatch(field -> !configured.get(field).equals(before.get(field)))) {
            allowed.requireMayChoose(role);
        }
        String objection = allowed.objection(types.limitedHosts(configured));
        if (objection != null) {
            throw Fields.invalid(objection);
        }
        Value key = before.get(SinkSecrets.SET_BY_KEY);
        if (DESTINATION.stream().anyMatch(new Fields(request)::has)) {
            key = SinkSecrets.keyOf(exchange.principal(), keys.of(exchange.database()));
        }
        return SinkSecrets.withOwners(type, configured, before, request, role).with(SinkSecrets.SET_BY_KEY, key);
    }

    public void updateSink(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Value body = exchange.readBody();
        try {
            Value.Struct changes = object(body);
            AtomicReference<@Nullable Value> secret = new AtomicReference<>();
            feeds.of(exchange.database()).updateSink(name, exchange.principal().role(), current -> {
                boolean changesType =
                        new Fields(changes).has("type") && !changes.get("type").equals(current.get("type"));
                Value.Struct before = changesType ? Value.Struct.EMPTY : current;
                Value.Struct configured = configure(exchange, before, changes);
                secret.set(generated(merge(before, changes), configured));
                return configured;
            });
            respond(exchange, 200, "feed.update", name, secret.get());
        } catch (IbidException e) {
            throw named("cannot update the feed " + name + ": ", e);
        }
    }

    /**
     * Applies changes to a sink. It keeps the fields that the request omits, so that a client need not repeat a secret.
     */
    private static Value.Struct merge(Value.Struct current, Value.Struct changes) {

        Value.Struct.Builder merged = Value.Struct.builder();
        for (Value.Struct fields : List.of(SinkSecrets.plain(current), changes)) {
            for (int i = 0; i < fields.size(); i++) {
                merged.put(fields.name(i), fields.value(i));
            }
        }
        return merged.build();
    }

    /** Returns the secret that the server has generated, or null. */
    private static @Nullable Value generated(Value.Struct requested, Value.Struct configured) {
        return !new Fields(requested).has(WebhookType.SECRET) && new Fields(configured).has(WebhookType.SECRET)
                ? configured.get(WebhookType.SECRET)
                : null;
    }

    private void respond(Exchange exchange, int status, String action, String name, @Nullable Value generatedSecret) {
        Delivery delivery = feeds.of(exchange.database()).get(name);
        audit.record(exchange, action, describe(delivery.definition()).build());
        Value.Struct.Builder response = status(delivery);
        if (generatedSecret != null) {
            response.put("secret", generatedSecret);
            exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
        }
        exchange.sendJson(status, response.build());
    }

    public void list(Exchange exchange) {
        List<Value> listed = feeds.of(exchange.database()).list().stream()
                .<Value>map(delivery -> status(delivery).build())
                .toList();
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put("feeds", new Value.Array(listed)).build());
    }

    public void show(Exchange exchange) {
        Delivery delivery = feeds.of(exchange.database()).get(exchange.parameter("name"));
        exchange.sendJson(200, status(delivery).build());
    }

    public void delete(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Delivery delivery = feeds.of(exchange.database()).get(name);
        Value.Struct last = status(delivery).build();
        feeds.of(exchange.database()).delete(name, exchange.principal().role());
        audit.record(exchange, "feed.delete", describe(delivery.definition()).build());
        exchange.sendJson(200, last);
    }

    /**
     * Skips the failing event. The body may name that event, so that a repeated or late request cannot skip another
     * one.
     */
    public void skip(Exchange exchange) throws InterruptedException {
        String name = exchange.parameter("name");
        Value body = hasBody(exchange) ? exchange.readBody() : Value.Struct.EMPTY;
        try {
            Fields request = new Fields(object(body));
            request.allowOnly("sequence", "txnId");
            long sequence = request.number("sequence", 1, Long.MAX_VALUE, UNNAMED);
            long commit = request.number("txnId", 0, Long.MAX_VALUE, UNNAMED);
            Feeds all = feeds.of(exchange.database());
            Value.Struct skipped = all.skip(
                            name,
                            exchange.principal().role(),
                            event -> (sequence == UNNAMED || sequence == event.sequence())
                                    && (commit == UNNAMED || commit == event.commit()))
                    .describe();
            audit.record(
                    exchange,
                    "feed.skip",
                    Value.Struct.builder()
                            .put("name", Value.of(name))
                            .put("event", skipped)
                            .build());
            exchange.sendJson(
                    200, status(all.get(name)).put("skippedEvent", skipped).build());
        } catch (IbidException e) {
            throw named("cannot skip the event of the feed " + name + ": ", e);
        }
    }

    private static boolean hasBody(Exchange exchange) {
        return exchange.header(HeaderNames.TRANSFER_ENCODING) != null
                || exchange.request().headers().contentLength().orElse(0) > 0;
    }

    public static void showHosts(Exchange exchange) {
        FeedHosts hosts = FeedHosts.of(exchange.database().configuration());
        exchange.sendJson(
                200, hosts.isListed() ? hosts.describe() : hosts.describe().with("operatorOnly", Value.TRUE));
    }

    public void setHosts(Exchange exchange) throws InterruptedException {
        Value body = exchange.readBody();
        try {
            FeedHosts hosts = FeedHosts.parse(new Fields(object(body)));
            hosts.saveTo(exchange.database().configuration());
            audit.record(exchange, "feed_hosts.update", hosts.describe());
            exchange.sendJson(200, hosts.describe());
        } catch (IbidException e) {
            throw named("cannot set the hosts of feeds: ", e);
        }
    }

    private Value.Struct.Builder describe(FeedDefinition definition) {
        return Value.Struct.builder()
                .put("name", Value.of(definition.name()))
                .put("collection", text(definition.source().collection()))
                .put("condition", text(definition.source().condition()))
                .put("authors", Value.of(definition.namesAuthors()))
                .put("retentionBytes", Value.of(definition.retentionBytes()))
                .put("createdAt", time(Instant.ofEpochMilli(definition.createdMs())))
                .put("sink", types.describe(definition.sink()));
    }

    private Value.Struct.Builder status(Delivery delivery) {
        Delivery.Problem problem = delivery.problem();
        Outbox outbox = delivery.outbox();
        FailedEvent failed = problem == null ? null : problem.event();
        String state = problem != null ? "failing" : outbox.backfill() != null ? "backfilling" : "streaming";
        return describe(delivery.definition())
                .put("state", Value.of(state))
                .put("error", text(problem == null ? null : problem.message()))
                .put("failingSince", problem == null ? Value.NULL : time(problem.since()))
                .put("failedEvent", failed == null ? Value.NULL : failed.describe())
                .put("lagEvents", Value.of(outbox.pendingEvents()))
                .put("lagBytes", Value.of(outbox.pendingBytes()))
                .put("lagSeconds", Value.of(delivery.lagSeconds()))
                .put("deliveredEvents", Value.of(outbox.deliveredEvents()))
                .put("droppedEvents", Value.of(outbox.dropped()));
    }

    private static Value text(@Nullable String text) {
        return text == null ? Value.NULL : Value.of(text);
    }

    private static Value time(Instant time) {
        return Value.of(time.truncatedTo(ChronoUnit.MILLIS).toString());
    }

    private static Value.Struct object(Value body) {
        if (body instanceof Value.Struct fields) {
            return fields;
        }
        throw Fields.invalid("the body must be an object");
    }

    private static IbidException named(String operation, IbidException failure) {
        return failure.code() == ErrorCode.VALIDATION ? Fields.invalid(operation + failure.getMessage()) : failure;
    }
}
