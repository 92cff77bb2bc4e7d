package io.ibid.server;

import io.ibid.core.threshold.LoginThreshold;
import io.ibid.server.auth.IdentityProvider;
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
 * How a {@link Server} is started. Each option has a getter and a chaining setter. The server reads them while it
 * starts.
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
    private Duration providerTimeout = Duration.ofMillis(LoginThreshold.PROVIDER_TIMEOUT_MS.value());
    private @Nullable String developmentToken;
    private List<Route> extraRoutes = List.of();
    private List<MeterBinder> extraMeters = List.of();
    private @Nullable String clusterAddress;
    private InstantSource clock = InstantSource.system();

    /** @param port 0 for any free one */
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

    /** The key that opens everything; null: the one that was generated at the first start. */
    public @Nullable String operatorKey() {
        return operatorKey;
    }

    public ServerOptions operatorKey(@Nullable String key) {
        operatorKey = key;
        return this;
    }

    /** The key that opens only this server's own {@code /metrics}; null for none. */
    public @Nullable String metricsKey() {
        return metricsKey;
    }

    public ServerOptions metricsKey(@Nullable String key) {
        metricsKey = key;
        return this;
    }

    /** The domains below which a host name names a database. Without any, the first label of every host name may. */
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

    /** The folder whose files are served without a key; null for none. */
    public @Nullable Path staticContent() {
        return staticContent;
    }

    public ServerOptions staticContent(@Nullable Path folder) {
        staticContent = folder;
        return this;
    }

    /** Whether the browser console is served at {@code /}. */
    public boolean servesConsole() {
        return servesConsole;
    }

    public ServerOptions servesConsole(boolean serves) {
        servesConsole = serves;
        return this;
    }

    /** Whether devices may log in and sync over WebSocket. */
    public boolean acceptsDevices() {
        return acceptsDevices;
    }

    public ServerOptions acceptsDevices(boolean accepts) {
        acceptsDevices = accepts;
        return this;
    }

    /**
     * Kinds of sinks for change feeds. Each replaces the provided one of its name, as a cluster does to offer its own
     * brokers.
     */
    public List<SinkType> sinkTypes() {
        return sinkTypes;
    }

    public ServerOptions sinkTypes(List<SinkType> types) {
        sinkTypes = List.copyOf(types);
        return this;
    }

    /** The providers that decide logins. With any, nothing is open without a credential. */
    public List<IdentityProvider> providers() {
        return providers;
    }

    public ServerOptions providers(List<IdentityProvider> all) {
        providers = List.copyOf(all);
        return this;
    }

    /** How long to wait for the providers that the operator gives a database. */
    public Duration providerTimeout() {
        return providerTimeout;
    }

    public ServerOptions providerTimeout(Duration timeout) {
        providerTimeout = timeout;
        return this;
    }

    /**
     * What devices must present in a development login; null: any token, but only from this machine and without a
     * provider.
     */
    public @Nullable String developmentToken() {
        return developmentToken;
    }

    public ServerOptions developmentToken(@Nullable String token) {
        developmentToken = token;
        return this;
    }

    /**
     * Routes of the program that starts the server, such as the demo's. They pass the same filters as the server's own.
     */
    public List<Route> extraRoutes() {
        return extraRoutes;
    }

    public ServerOptions extraRoutes(List<Route> routes) {
        extraRoutes = List.copyOf(routes);
        return this;
    }

    /** Meters of the program that starts the server, for {@code /metrics}. */
    public List<MeterBinder> extraMeters() {
        return extraMeters;
    }

    public ServerOptions extraMeters(MeterBinder... meters) {
        extraMeters = List.of(meters);
        return this;
    }

    /** {@code HOST:PORT} on which the other servers of a cluster reach this one; null: a free port on {@link #host}. */
    public @Nullable String clusterAddress() {
        return clusterAddress;
    }

    public ServerOptions clusterAddress(@Nullable String address) {
        clusterAddress = address;
        return this;
    }

    /** The clock by which credentials expire. */
    public InstantSource clock() {
        return clock;
    }

    public ServerOptions clock(InstantSource source) {
        clock = source;
        return this;
    }
}
