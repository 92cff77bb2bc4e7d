package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.DATABASES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_BYTES;

import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Connections;
import io.ibid.server.http.Limits;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The admission control of one server. Thread-safe. */
public final class Admission implements AutoCloseable {
    final ReadScheduler processors = new ReadScheduler(Runtime.getRuntime().availableProcessors());

    /** The ids of the requests that need no database on this server. */
    final RequestIds serverRequestIds = new RequestIds();

    /** Null without {@code --rate-limit-key}. */
    final @Nullable RateLimiter keyRate;

    private final Map<Resource, FairShare> shares = new EnumMap<>(Resource.class);
    private final ThreadPool diskChecks =
            ThreadPool.waiting(Threads.daemons("ibid-disk-quota"), 1, TimeUnit.MINUTES.toMillis(1));
    private final PerDatabase<DatabaseAdmission> databases;

    /**
     * Creates the shares of all resources.
     *
     * @param keyRate the rate limit of each credential in a database that has no such limit of its own; null for no
     *     limit
     */
    public Admission(Databases databases, Limits limits, @Nullable Rate keyRate) {
        this.keyRate = keyRate == null ? null : new RateLimiter(keyRate, "key");
        for (Resource resource : Resource.values()) {
            long capacity = capacity(resource, limits);
            // The guaranteed parts of all databases together at most double the capacity. Connections have a hard
            // limit, so their part is minimal.
            long guaranteed = resource == Resource.CONNECTIONS
                    ? 1
                    : Math.ceilDiv(capacity, DATABASES.range().production());
            shares.put(resource, new FairShare(resource.alpha, capacity, guaranteed));
        }

        this.databases = databases.attach(database -> new DatabaseAdmission(database, diskChecks));
    }

    private static long capacity(Resource resource, Limits limits) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        int alpha = resource.alpha;
        return switch (resource) {
            case CONNECTIONS -> Connections.claimableMax();
            case BODY_MEMORY ->
                Math.max(
                        FairShare.capacityFor(alpha, limits.bodyBytes().value() + 1),
                        Math.min(HTTP_BODY_BUDGET_BYTES.value(), heapBytes / 16));
            case PARSED_MEMORY -> FairShare.capacityFor(alpha, heapBytes / 3);
            case STATEMENT_MEMORY -> FairShare.capacityFor(alpha, heapBytes / 4);
            default ->
                FairShare.capacityFor(
                        alpha, Objects.requireNonNull(resource.threshold).value());
        };
    }

    /**
     * Returns a client's share of the server.
     *
     * @param database null if the request needs no database on this server
     */
    public ClientShare shareOf(Client client, @Nullable HostedDatabase database) {
        return new ClientShare(this, client, database == null ? null : of(database));
    }

    public DatabaseAdmission of(HostedDatabase database) {
        return databases.of(database);
    }

    FairShare of(Resource resource) {
        return Objects.requireNonNull(shares.get(resource));
    }

    public long capacity(Resource resource) {
        return of(resource).capacity();
    }

    /** Returns how much of a resource the requests for a database hold now, including the operator's requests. */
    public long held(Resource resource, String databaseId) {
        return of(resource).heldBy(databaseId) + of(resource).heldBy(Client.operatorTenant(databaseId));
    }

    @Override
    public void close() {
        diskChecks.shutdownAndWait();
    }
}
