package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.DATABASE_PROVIDERS;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.database.DatabaseConfiguration;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The login providers of one database. The operator can give a database its own providers, which are stored in its
 * {@link DatabaseConfiguration} with their secrets. The providers in the server's options apply to the main database,
 * and to another database only if they name it and it has no provider of its own. Thread-safe.
 */
public final class DatabaseProviders {
    private static final Logger log = LoggerFactory.getLogger(DatabaseProviders.class);

    /** Maps each provider's name to its definition. */
    private static final String SECTION = "providers";

    private final String databaseId;
    private final DatabaseConfiguration configuration;
    private final IdentityProviders ofServer;
    private final boolean isMain;
    private final Duration timeout;
    private final boolean allowsPlainHttp;

    private final ReentrantLock lock = new ReentrantLock();
    /**
     * The database's own providers by name. An instance is kept when other providers change, so that an issuer's cached
     * keys survive.
     */
    private final Map<String, ProviderDefinition> own = new TreeMap<>();

    /**
     * Loads the database's providers.
     *
     * @param timeout the timeout of each request to a provider
     */
    public DatabaseProviders(
            HostedDatabase database,
            IdentityProviders ofServer,
            boolean isMain,
            Duration timeout,
            boolean allowsPlainHttp) {
        this.databaseId = database.id();
        this.configuration = database.configuration();
        this.ofServer = ofServer;
        this.isMain = isMain;
        this.timeout = timeout;
        this.allowsPlainHttp = allowsPlainHttp;
        Value.Struct stored = stored();
        for (int i = 0; i < stored.size(); i++) {
            try {
                own.put(stored.name(i), parse((Value.Struct) stored.value(i)));
            } catch (IbidException e) { // a newer release, or a server with other options, may have written it
                log.error(
                        "The provider {} of the database {} accepts no login until it is set again: {}",
                        stored.name(i),
                        databaseId,
                        e.getMessage());
            }
        }
    }

    private ProviderDefinition parse(Value.Struct json) {
        ProviderDefinition definition = ProviderDefinition.parse(json, databaseId, timeout);
        if (!allowsPlainHttp && definition instanceof ProviderDefinition.External(IdentityProvider provider)) {
            provider.requireConfidential();
        }
        return definition;
    }

    private Value.Struct stored() {
        return configuration.section(SECTION);
    }

    /** Returns the providers that are in effect. */
    public IdentityProviders current() {
        return locked(() -> {
            List<IdentityProvider> providers = new ArrayList<>();
            String developmentToken = null;
            for (ProviderDefinition definition : own.values()) {
                switch (definition) {
                    case ProviderDefinition.External(IdentityProvider provider) -> providers.add(provider);
                    case ProviderDefinition.Development(String token) -> developmentToken = token;
                }
            }
            if (stored().isEmpty()) {
                return isMain ? ofServer : ofServer.withoutToken();
            }
            return ofServer.withOwn(providers, developmentToken, isMain);
        });
    }

    /**
     * Describes the providers that are in effect, without secrets. Their {@code source} is {@code database} or
     * {@code server}.
     */
    public List<Value.Struct> describe() {
        return locked(() -> current().describe(databaseId).stream()
                .map(provider -> {
                    boolean isOwn = provider.get("name") instanceof Value.Text(String name) && own.containsKey(name);
                    return provider.with("source", Value.of(isOwn ? "database" : "server"));
                })
                .toList());
    }

    /**
     * Durably adds a provider, or replaces the one with the same name, and returns that name.
     *
     * @param user receives the providers that are then in effect. It is called once at a time, in the order of the
     *     changes
     * @throws IbidException if the definition is invalid
     * @throws Rejection 409 if the database has too many providers
     */
    public String set(Value.Struct json, Consumer<IdentityProviders> user) {
        ProviderDefinition definition = parse(json);
        String name = definition.name();
        return locked(() -> {
            if (DATABASE_PROVIDERS.isExceededBy(stored().with(name, json).size())) {
                throw Failure.conflict("cannot set the provider " + name + ": a database may have "
                                + DATABASE_PROVIDERS.value() + " of its own; delete one first")
                        .rejection();
            }
            configuration.update(SECTION, section -> section.with(name, json));
            own.put(name, definition);
            user.accept(current());
            return name;
        });
    }

    /**
     * Durably deletes a provider.
     *
     * @param user see {@link #set}
     * @return false if the database has no provider of its own with this name
     */
    public boolean delete(String name, Consumer<IdentityProviders> user) {
        return locked(() -> {
            if (stored().get(name) instanceof Value.Missing) {
                return false;
            }
            configuration.update(SECTION, section -> section.with(name, Value.MISSING));
            own.remove(name);
            user.accept(current());
            return true;
        });
    }

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
