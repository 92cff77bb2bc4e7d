package io.ibid.server.admin;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.FirstArrivalTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.backup.RestoreHold.HeldLogins;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.Feeds;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Exchange;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows and ends the {@link RestoreHold} of a database. */
public final class RestoreHoldHandler {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreHoldHandler.class);

    private final PerDatabase<RestoreHold> holds;
    private final PerDatabase<ApiKeys> keys;
    private final PerDatabase<Feeds> feeds;
    private final PerDatabase<Connectors> connectors;
    private final AuditLog audit;

    public RestoreHoldHandler(
            Databases databases,
            PerDatabase<ApiKeys> keys,
            PerDatabase<Feeds> feeds,
            PerDatabase<Connectors> connectors,
            AuditLog audit) {
        this.holds = databases.attach(database -> {
            RestoreHold hold = new RestoreHold(database.open());
            hold.holdUpstream();
            hold.findings().forEach(finding -> LOG.warn("{} {}", finding.message(), finding.ownRemedy()));
            try {
                hold.holdCopies();
            } catch (IbidException unwritable) { // a full disk must not keep the server from starting
                LOG.warn(
                        "Until its next start, a copy of the database {} would not hold its feeds: {}",
                        database.id(),
                        unwritable.getMessage());
            }
            return hold;
        });
        this.keys = keys;
        this.feeds = feeds;
        this.connectors = connectors;
        this.audit = audit;
    }

    /** Sends what a release would bring back. */
    public void show(Exchange exchange) {
        HostedDatabase database = exchange.database();
        RestoreHold hold = holds.of(database);
        String destinations = hold.destinationsHeldSince();
        String access = hold.accessHeldSince();
        String since = access == null ? destinations : access;
        HeldLogins logins = hold.logins();
        Stream<String> heldKeys = keys.of(database).list().stream()
                .filter(key -> hold.holdsKey(key.hash()))
                .map(key -> key.name());
        List<Value> heldFeeds =
                destinations == null ? List.of() : feeds.of(database).destinations();
        List<Value> heldConnectors =
                destinations == null ? List.of() : connectors.of(database).destinations();
        exchange.sendJson(
                200,
                Value.Struct.builder()
                        .put("database", Value.of(database.id()))
                        .put("isHeld", Value.of(since != null))
                        .put("since", since == null ? Value.MISSING : Value.of(since))
                        .put("logins", Value.of(nameOf(logins)))
                        .put("memberships", texts(logins == HeldLogins.NONE ? Stream.empty() : memberships(database)))
                        .put("keys", texts(heldKeys))
                        .put("feeds", new Value.Array(heldFeeds))
                        .put("connectors", new Value.Array(heldConnectors))
                        .put("upstream", texts(database.open().sync().heldUpstream().stream()))
                        .build());
    }

    private static String nameOf(HeldLogins logins) {
        return switch (logins) {
            case NONE -> "none";
            case WITH_SETS -> "withSets";
            case ALL -> "all";
        };
    }

    private static Stream<String> memberships(HostedDatabase database) {
        try (Published state = database.open().published()) {
            return FirstArrivalTable.collectionsReadBySets(state.image()).stream();
        }
    }

    private static Value texts(Stream<String> texts) {
        return new Value.Array(texts.<Value>map(Value::of).toList());
    }

    /** Idempotent. */
    public void release(Exchange exchange) throws InterruptedException {
        String only = exchange.request().query().first("only").orElse(null);
        if (only != null && !only.equals("destinations")) {
            throw Fields.invalid("cannot release the hold: the parameter only must be destinations");
        }
        HostedDatabase database = exchange.database();
        RestoreHold hold = holds.of(database);
        String destinations = hold.destinationsHeldSince();
        if (destinations != null) {
            hold.releaseDestinations();
            record(exchange, "destinations", destinations);
            feeds.of(database).retryNow();
            connectors.of(database).retryNow();
        }
        String access = hold.accessHeldSince();
        if (access != null && only == null) {
            hold.releaseAccess();
            record(exchange, "logins", access);
        }
        show(exchange);
    }

    private void record(Exchange exchange, String released, String since) {
        LOG.info("The database {} has released its {}", exchange.database().id(), released);
        audit.record(exchange, released + ".release", Value.Struct.EMPTY.with("heldSince", Value.of(since)));
    }
}
