package io.ibid.server;

import io.ibid.core.threshold.TransportThreshold;
import io.ibid.server.auth.IdentityProvider;
import io.ibid.server.database.Archive;
import io.ibid.server.feed.SinkType;
import io.ibid.server.filter.TrafficPolicy;
import io.ibid.server.http.Limits;
import io.ibid.server.routing.Route;
import io.ibid.server.tls.TlsChoice;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a {@link Server} is started. Each option has a getter and a chaining setter. The server reads
 * them while it starts.
 */
public final class ServerOptions {
    private final String host;
    private final int port;
    private @Nullable String operatorKey;
    private @Nullable String metricsKey;
    private List<String> databaseDomains = List.of();
    private TlsChoice tls = new TlsChoice.LoopbackOnly();
    private TrafficPolicy traffic = TrafficPolicy.DEFAULT;
    private Limits limits = Limits.DEFAULT;
    private @Nullable Path staticContent;
    private boolean servesConsole = true;
    private boolean acceptsDevices = true;
    private List<SinkType> sinkTypes = List.of();
    private List<IdentityProvider> providers = List.of();
    private boolean allowsPlainProviders;
    private Duration providerTimeout = Duration.ofMillis(TransportThreshold.PROVIDER_TIMEOUT_MS.value());
    private @Nullable String developmentToken;
    private @Nullable String defaultToken;
    private List<Route> extraRoutes = List.of();
    private List<MeterBinder> extraMeters = List.of();
    private @Nullable String clusterAddress;
    private @Nullable Archive archive;
    private InstantSource clock = InstantSource.system();

    /**
     * Creates the default options.
     *
     * @param port 0 for any free port
     */
    public ServerOptions(String host, int port) {
        this.host = host;
        this.port = port;
    }

    public String host() {
        return host;
    }

    public int port() {
        return port;
    }

    /** Returns the key that has every right, or null to use the key that was generated at the first start. */
    public @Nullable String operatorKey() {
        return operatorKey;
    }

    public ServerOptions operatorKey(@Nullable String key) {
        operatorKey = key;
        return this;
    }

    /** Returns the key that may read only this server's own {@code /metrics}, or null. */
    public @Nullable String metricsKey() {
        return metricsKey;
    }

    public ServerOptions metricsKey(@Nullable String key) {
        metricsKey = key;
        return this;
    }

    /**
     * Returns the domains below which a host name selects a database. If there are none, the first label of any host
     * name may select one.
     */
    public List<String> databaseDomains() {
        return databaseDomains;
    }

    public ServerOptions databaseDomains(List<String> domains) {
        databaseDomains = List.copyOf(domains);
        return this;
    }

    public TlsChoice tls() {
        return tls;
    }

    public ServerOptions tls(TlsChoice choice) {
        tls = choice;
        return this;
    }

    public TrafficPolicy traffic() {
        return traffic;
    }

    public ServerOptions traffic(TrafficPolicy policy) {
        traffic = policy;
        return this;
    }

    public Limits limits() {
        return limits;
    }

    public ServerOptions limits(Limits chosen) {
        limits = chosen;
        return this;
    }

    /** Returns the folder whose files are served without a key, or null. */
    public @Nullable Path staticContent() {
        return staticContent;
    }

    public ServerOptions staticContent(@Nullable Path folder) {
        staticContent = folder;
        return this;
    }

    /** Returns whether the browser console is served at {@code /}. */
    public boolean servesConsole() {
        return servesConsole;
    }

    public ServerOptions servesConsole(boolean serves) {
        servesConsole = serves;
        return this;
    }

    /** Returns whether devices may log in and sync over WebSocket. */
    public boolean acceptsDevices() {
        return acceptsDevices;
    }

    public ServerOptions acceptsDevices(boolean accepts) {
        acceptsDevices = accepts;
        return this;
    }

    /**
     * Returns additional types of sinks for change feeds. Each replaces the built-in type of the same name. A cluster
     * uses this to offer its own brokers.
     */
    public List<SinkType> sinkTypes() {
        return sinkTypes;
    }

    public ServerOptions sinkTypes(List<SinkType> types) {
        sinkTypes = List.copyOf(types);
        return this;
    }

    /** Returns the providers that decide logins. If there is one, every access needs a credential. */
    public List<IdentityProvider> providers() {
        return providers;
    }

    public ServerOptions providers(List<IdentityProvider> all) {
        providers = List.copyOf(all);
        return this;
    }

    /** Returns whether a provider that the operator adds to a single database may be on another host without TLS. */
    public boolean allowsPlainProviders() {
        return allowsPlainProviders;
    }

    public ServerOptions allowsPlainProviders(boolean allows) {
        allowsPlainProviders = allows;
        return this;
    }

    /** Returns the timeout of the providers that the operator adds to a single database. */
    public Duration providerTimeout() {
        return providerTimeout;
    }

    public ServerOptions providerTimeout(Duration timeout) {
        providerTimeout = timeout;
        return this;
    }

    /**
     * Returns the token that devices must present in a development login. If it is null, any token is accepted, but
     * only from this machine and only if there is no provider.
     */
    public @Nullable String developmentToken() {
        return developmentToken;
    }

    public ServerOptions developmentToken(@Nullable String token) {
        developmentToken = token;
        return this;
    }

    /**
     * Returns the development token that applies while neither these options nor the main database name a token or a
     * provider.
     */
    public @Nullable String defaultToken() {
        return developmentToken == null && providers.isEmpty() ? defaultToken : null;
    }

    public ServerOptions defaultToken(String token) {
        defaultToken = token;
        return this;
    }

    /**
     * Returns the routes that the embedding program adds, such as the demo's. They pass the same filters as the
     * server's own.
     */
    public List<Route> extraRoutes() {
        return extraRoutes;
    }

    public ServerOptions extraRoutes(List<Route> routes) {
        extraRoutes = List.copyOf(routes);
        return this;
    }

    /** Returns the meters that the embedding program adds to {@code /metrics}. */
    public List<MeterBinder> extraMeters() {
        return extraMeters;
    }

    public ServerOptions extraMeters(MeterBinder... meters) {
        extraMeters = List.of(meters);
        return this;
    }

    /**
     * Returns the {@code HOST:PORT} on which the other servers of a cluster reach this one, or null for a free port on
     * {@link #host}.
     */
    public @Nullable String clusterAddress() {
        return clusterAddress;
    }

    public ServerOptions clusterAddress(@Nullable String address) {
        clusterAddress = address;
        return this;
    }

    /** Returns the continuous backup, or null. It must also be the recorder with which the main database was opened. */
    public @Nullable Archive archive() {
        return archive;
    }

    public ServerOptions archive(@Nullable Archive continuous) {
        archive = continuous;
        return this;
    }

    /** Returns the clock by which credentials expire. */
    public InstantSource clock() {
        return clock;
    }

    public ServerOptions clock(InstantSource source) {
        clock = source;
        return this;
    }
}
