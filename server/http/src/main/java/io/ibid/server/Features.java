package io.ibid.server;

import static io.helidon.http.Method.DELETE;
import static io.helidon.http.Method.GET;
import static io.helidon.http.Method.POST;

import io.helidon.webserver.websocket.WsRouting;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.server.admin.AuthorityHandler;
import io.ibid.server.admin.BackupHandler;
import io.ibid.server.admin.BackupMonitor;
import io.ibid.server.admin.DatabasesHandler;
import io.ibid.server.admin.DevicesHandler;
import io.ibid.server.admin.Drain;
import io.ibid.server.admin.ErasureHandler;
import io.ibid.server.admin.Health;
import io.ibid.server.admin.KeysHandler;
import io.ibid.server.admin.LimitsHandler;
import io.ibid.server.admin.ProvidersHandler;
import io.ibid.server.admin.Readiness;
import io.ibid.server.admin.RefusedWorkHandler;
import io.ibid.server.admin.RestoreHoldHandler;
import io.ibid.server.admin.RevocationsHandler;
import io.ibid.server.admin.SchemaHandler;
import io.ibid.server.admin.SettingsHandler;
import io.ibid.server.admission.Admission;
import io.ibid.server.api.AttachmentHandler;
import io.ibid.server.api.LegacyHandler;
import io.ibid.server.api.MeshHandler;
import io.ibid.server.api.ObserveHandler;
import io.ibid.server.api.OpenApiHandler;
import io.ibid.server.api.PresenceHandler;
import io.ibid.server.api.RemoteHandler;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.api.StatementPool;
import io.ibid.server.api.StatementRequests;
import io.ibid.server.api.StaticFiles;
import io.ibid.server.audit.AuditHandler;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.audit.FailureAudit;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.auth.Authentication;
import io.ibid.server.auth.DatabaseProviders;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.auth.IdentityProviders;
import io.ibid.server.auth.Login;
import io.ibid.server.auth.PermissionsReport;
import io.ibid.server.auth.WhoAmI;
import io.ibid.server.console.ConsoleFiles;
import io.ibid.server.database.Archive;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.Databases;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.feed.ConnectorMeters;
import io.ibid.server.feed.ConnectorType;
import io.ibid.server.feed.Connectors;
import io.ibid.server.feed.ConnectorsHandler;
import io.ibid.server.feed.FeedHosts;
import io.ibid.server.feed.Feeds;
import io.ibid.server.feed.FeedsHandler;
import io.ibid.server.feed.SinkTypes;
import io.ibid.server.feed.UnappliedWritesHandler;
import io.ibid.server.filter.AdmitRequests;
import io.ibid.server.filter.RepeatedRequests;
import io.ibid.server.filter.TrafficPolicy;
import io.ibid.server.forward.ClusterFront;
import io.ibid.server.forward.ClusterHandler;
import io.ibid.server.metrics.AdmissionMeters;
import io.ibid.server.metrics.Metrics;
import io.ibid.server.metrics.MetricsKey;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Route;
import io.ibid.server.routing.RouteTable;
import io.ibid.server.sync.DeviceRouter;
import io.ibid.server.sync.SyncEndpoint;
import io.ibid.server.tls.ListenerAuthority;
import io.ibid.server.tls.TlsChoice;
import io.ibid.server.transfer.TransferHandler;
import io.ibid.server.undo.UndoHandler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Wires the features of a server together: every route, filter and kind of credential is added here. */
final class Features {
    final RouteTable routes = new RouteTable();
    final List<Filter> filters = new ArrayList<>();
    final WsRouting.Builder sockets = WsRouting.builder();

    /** The filters of the internal port, which the other servers of a cluster use. */
    final List<Filter> internalFilters = new ArrayList<>();

    final WsRouting.Builder internalSockets = WsRouting.builder();
    final TrafficPolicy.Guards traffic;
    final AuditLog audit;
    final Drain drain;
    final ListenerAuthority listenerAuthority;
    final Admission admission;

    /** Null on a server without an archive. */
    final @Nullable PerDatabase<DatabaseArchive> archives;

    private final ServerOptions options;
    private final Databases databases;
    private final @Nullable ClusterFront cluster;
    private final Metrics metrics;
    private final Consumer<AutoCloseable> closeOnStop;
    private final List<Authentication.Verifier> verifiers = new ArrayList<>();

    /**
     * Creates all features.
     *
     * @param cluster null on a single server
     * @param main the options of the main database, whose folder also holds the audit log
     * @param closeOnStop receives the resources that must be closed when the server stops, before its port closes
     */
    Features(
            ServerOptions options,
            Databases databases,
            @Nullable ClusterFront cluster,
            DatabaseOptions main,
            Predicate<String> isOperatorKey,
            Function<OpenDatabase, ServedDatabase> served,
            Consumer<AutoCloseable> closeOnStop) {
        this.options = options;
        this.databases = databases;
        this.cluster = cluster;
        this.closeOnStop = closeOnStop;
        this.traffic = options.traffic().newGuards();
        this.audit = new AuditLog(main, databases, options.clock());
        databases.attach(database -> {
            audit.deleteOldLogs();
            return audit;
        });
        this.drain = new Drain(databases);
        this.listenerAuthority = new ListenerAuthority(
                Objects.requireNonNull(main.directory()),
                DatabaseDirectory.cipherOf(main),
                databases.mainId(),
                () -> databases.mainState(Authorities.NAMESPACE, Authorities.ENTRY));
        this.metrics = new Metrics(databases, audit);
        closeOnStop.accept(metrics);
        this.admission =
                new Admission(databases, options.limits(), options.traffic().perKey());
        closeOnStop.accept(admission);
        AdmissionMeters.bind(metrics.registry(), admission, databases);
        options.extraMeters().forEach(metrics::add);
        if (cluster != null) {
            metrics.add(cluster);
        }
        PerDatabase<ApiKeys> keys = addKeys();
        addDatabases();
        addData(databases.attach(database -> served.apply(database.open())));
        if (options.acceptsDevices()) {
            addSync();
        }
        SinkTypes sinks = new SinkTypes(options.sinkTypes());
        PerDatabase<Feeds> feeds = addFeeds(sinks, keys);
        PerDatabase<Connectors> connectors = addConnectors(keys);
        addHold(new RestoreHoldHandler(databases, keys, feeds, connectors, audit));
        AuditHandler audits = new AuditHandler(audit, cluster == null ? target -> Map.of() : cluster::getFromOthers);
        addAdministration(audits);
        options.extraRoutes().forEach(routes::add);
        addFilters(new Authentication(isOperatorKey, verifiers));
        // The archive starts last, so that its first base has the keys that the other features create.
        Archive archive = options.archive();
        this.archives = archive == null ? null : databases.attach(archive::add);
        addBackups(sinks, audits);
        addUndo(connectors);
    }

    private PerDatabase<ApiKeys> addKeys() {
        PerDatabase<ApiKeys> keys = databases.attach(database -> {
            ApiKeys opened = new ApiKeys(database.open(), options.clock());
            metrics.addKeys(database, opened);
            return opened;
        });
        verifiers.add((database, credential) -> keys.of(database).verify(credential));
        KeysHandler handler = new KeysHandler(keys, audit, options.clock());
        routes.add(Route.database(
                GET, "/api/v5/whoami", WhoAmI.handler(options.extraRoutes(), options.archive() != null)));
        routes.add(Route.database(GET, "/api/v5/keys", handler::list));
        routes.add(Route.database(POST, "/api/v5/keys", handler::create));
        routes.add(Route.database(DELETE, "/api/v5/keys/{name}", handler::revoke));
        return keys;
    }

    private void addDatabases() {
        DatabasesHandler handler = new DatabasesHandler(databases, audit);
        routes.add(Route.server(GET, "/api/v5/databases", handler::list));
        routes.add(Route.server(POST, "/api/v5/databases", handler::create));
        routes.add(Route.server(DELETE, "/api/v5/databases/{id}", handler::drop));
        ClusterHandler status = new ClusterHandler(cluster == null ? null : cluster.cluster(), audit);
        routes.add(Route.server(GET, ClusterHandler.PATH, status::send));
        routes.add(Route.server(POST, "/api/v5/databases/{id}/recover", status::recover));
    }

    private void addData(PerDatabase<ServedDatabase> served) {
        StatementPool pool = new StatementPool("http");
        closeOnStop.accept(pool);
        StatementRequests statements = new StatementRequests(served, pool, audit);
        routes.add(Route.database(POST, "/api/v4|v5/store/execute", statements::execute));
        routes.add(Route.database(POST, "/execute", statements::execute));

        ObserveHandler observers = new ObserveHandler(statements);
        closeOnStop.accept(observers);
        drain.endStreamsWith(observers::close);
        routes.add(Route.database(POST, "/api/v4|v5/store/observe", observers::observe));

        LegacyHandler legacy = new LegacyHandler(statements);
        routes.add(Route.database(POST, "/api/v4|v5/store/find", legacy::find).withErrors(LegacyHandler::sendError));
        routes.add(Route.database(POST, "/api/v4|v5/store/findbyid", legacy::findById)
                .withErrors(LegacyHandler::sendError));
        routes.add(Route.database(POST, "/api/v4|v5/store/count", legacy::count).withErrors(LegacyHandler::sendError));
        routes.add(Route.database(POST, "/api/v4|v5/store/write", legacy::write)
                .withErrors(LegacyHandler::sendWriteError));

        RemoteHandler remote = new RemoteHandler(served, audit);
        routes.add(Route.database(POST, "/api/v4|v5/sync/remote_execute", remote::execute)
                .withErrors(RemoteHandler::sendError));

        TransferHandler transfers = new TransferHandler(served, audit);
        closeOnStop.accept(transfers::stop);
        drain.endStreamsWith(transfers::stop);
        routes.add(Route.database(POST, "/api/v5/import", transfers::importFile));
        routes.add(Route.database(GET, "/api/v5/export", transfers::export));

        AttachmentHandler attachments = new AttachmentHandler(served);
        for (String prefix : List.of("/api/v4|v5", "")) {
            routes.add(Route.database(POST, prefix + "/attachments/upload", attachments::receive));
            routes.add(Route.database(GET, prefix + "/attachments/{id}", attachments::send));
        }
        ErasureHandler erasure = new ErasureHandler(audit);
        routes.add(Route.database(DELETE, "/api/v4|v5/attachments/{id}", erasure::erase));
        routes.add(Route.database(DELETE, "/attachments/{id}", erasure::erase));
        routes.add(Route.database(GET, "/api/v5/unreferenced-attachments", erasure::list));
        routes.add(Route.database(DELETE, "/api/v5/unreferenced-attachments", erasure::eraseAll));

        routes.add(Route.database(GET, "/presence", PresenceHandler::send));
        routes.add(Route.database(GET, "/api/v5/mesh", MeshHandler::send));
        routes.add(Route.database(DELETE, "/api/v5/mesh/{peerKey}", new DevicesHandler(audit)::forget));
        RefusedWorkHandler refused = new RefusedWorkHandler(audit);
        routes.add(Route.database(GET, "/api/v5/refused", refused::list));
        routes.add(Route.database(POST, "/api/v5/refused/{id}/accept", refused::accept));
        routes.add(Route.database(DELETE, "/api/v5/refused/{id}", refused::dismiss));
    }

    private void addSync() {
        String defaultToken = options.defaultToken();
        IdentityProviders ofServer = defaultToken != null
                ? IdentityProviders.ofDefaultToken(defaultToken)
                : new IdentityProviders(
                        options.providers(), options.developmentToken(), !TlsChoice.isExposed(options.host()));
        PerDatabase<DatabaseProviders> providers = databases.attach(database -> new DatabaseProviders(
                database,
                ofServer,
                database.id().equals(databases.mainId()),
                options.providerTimeout(),
                options.allowsPlainProviders()));

        PerDatabase<DeviceCredentials> credentials = databases.attach(database ->
                new DeviceCredentials(database.open(), providers.of(database).current(), options.clock()));
        verifiers.add((database, credential) -> credentials.of(database).principal(credential));
        Login login = new Login(
                databases,
                credentials,
                audit,
                options.clock(),
                cluster == null ? null : cluster.cluster().secret("login challenges"));
        routes.add(Route.database(GET, "/_ditto/auth/cert", login::challenge).withErrors(Login::sendError));
        routes.add(Route.database(POST, "/_ditto/auth/login", login::login).withErrors(Login::sendError));
        new SyncEndpoint(databases, credentials, admission, cluster == null ? DeviceRouter.LOCAL : cluster.devices())
                .addTo(sockets);
        if (cluster != null) {
            new SyncEndpoint(databases, credentials, admission, cluster.forwardedDevices()).addTo(internalSockets);
        }

        AuthorityHandler authority =
                new AuthorityHandler(credentials, audit, options.clock(), listenerAuthority::refresh);
        routes.add(Route.database(GET, "/api/v5/auth/authority", authority::show));
        routes.add(Route.database(POST, "/api/v5/auth/authority/rotate", authority::rotate));
        routes.add(Route.database(POST, "/api/v5/auth/authority/retire", authority::retire));

        RevocationsHandler revocations = new RevocationsHandler(credentials, audit);
        routes.add(Route.database(GET, "/api/v4|v5/auth/revocations", revocations::list));
        routes.add(Route.database(POST, "/api/v4|v5/auth/revocations", revocations::create));
        routes.add(Route.database(
                GET, "/api/v5/auth/permissions", PermissionsReport.handler(credentials, options.clock())));
        ProvidersHandler handler = new ProvidersHandler(providers, credentials, audit);
        routes.add(Route.database(GET, "/api/v5/auth/providers", handler::list));
        routes.add(Route.database(POST, "/api/v5/auth/providers", handler::set));
        routes.add(Route.database(DELETE, "/api/v5/auth/providers/{name}", handler::delete));
    }

    private PerDatabase<Feeds> addFeeds(SinkTypes sinks, PerDatabase<ApiKeys> keys) {
        PerDatabase<Feeds> feeds = databases.attach(database -> new Feeds(
                database.open(),
                sinks,
                () -> FeedHosts.of(database.configuration()),
                keys.of(database)::isRevoked,
                metrics.registry()));
        FeedsHandler handler = new FeedsHandler(feeds, keys, sinks, audit, options.clock());
        routes.add(Route.database(POST, "/api/v5/feeds", handler::create));
        routes.add(Route.database(GET, "/api/v5/feeds", handler::list));
        routes.add(Route.database(GET, "/api/v5/feeds/{name}", handler::show));
        routes.add(Route.database(DELETE, "/api/v5/feeds/{name}", handler::delete));
        routes.add(Route.database(POST, "/api/v5/feeds/{name}/sink", handler::updateSink));
        routes.add(Route.database(POST, "/api/v5/feeds/{name}/skip", handler::skip));
        routes.add(Route.database(GET, "/api/v5/feed-hosts", FeedsHandler::showHosts));
        routes.add(Route.database(POST, "/api/v5/feed-hosts", handler::setHosts));
        return feeds;
    }

    private PerDatabase<Connectors> addConnectors(PerDatabase<ApiKeys> keys) {
        PerDatabase<Connectors> connectors = databases.attach(database -> new Connectors(
                database.open(),
                () -> FeedHosts.of(database.configuration()),
                ConnectorType::load,
                keys.of(database)::isRevoked));
        databases.attach(database -> new ConnectorMeters(metrics.registry(), database.id(), connectors.of(database)));
        if (cluster != null) {
            // Only the leader knows a database's connectors, so another server may have let it be dropped.
            databases.<AutoCloseable>attach(database -> () -> {
                if (databases.dropsOf(database.id()) > database.generation()
                        && !databases.ids().contains(database.id())) {
                    connectors.of(database).closeDropped();
                }
            });
        }
        ConnectorsHandler handler = new ConnectorsHandler(connectors, keys, audit);
        routes.add(Route.database(POST, "/api/v5/connectors", handler::create));
        routes.add(Route.database(GET, "/api/v5/connectors", handler::list));
        routes.add(Route.database(GET, "/api/v5/connectors/{name}", handler::show));
        routes.add(Route.database(DELETE, "/api/v5/connectors/{name}", handler::delete));
        routes.add(Route.database(POST, "/api/v5/connectors/{name}/connection", handler::updateConnection));
        routes.add(Route.database(POST, "/api/v5/connectors/{name}/resync", handler::resync));
        routes.add(Route.database(GET, "/api/v5/connector-diagnosis", handler::diagnose));
        UnappliedWritesHandler unapplied = new UnappliedWritesHandler(connectors, audit);
        routes.add(Route.database(POST, "/api/v5/connectors/{name}/retry", unapplied::retry));
        routes.add(Route.database(POST, "/api/v5/connectors/{name}/give-up", unapplied::giveUp));
        return connectors;
    }

    private void addHold(RestoreHoldHandler hold) {
        routes.add(Route.database(GET, "/api/v5/auth/hold", hold::show));
        routes.add(Route.database(DELETE, "/api/v5/auth/hold", hold::release));
    }

    private void addAdministration(AuditHandler audits) {
        routes.add(Route.server(GET, "/health", Health::send));
        routes.add(Route.database(GET, "/ready", new Readiness(databases, drain, cluster != null)::send));
        routes.add(Route.database(GET, "/metrics", metrics::send));
        routes.add(Route.database(GET, "/api/v5/settings", SettingsHandler::list));
        routes.add(Route.database(GET, "/api/v5/schema", SchemaHandler::describe));
        LimitsHandler limits = new LimitsHandler(admission, audit);
        routes.add(Route.database(GET, "/api/v5/limits", limits::show));
        routes.add(Route.database(POST, "/api/v5/limits", limits::change));
        routes.add(Route.database(GET, "/api/v5/audit", audits::list));
        for (String path : List.of("/openapi.json", "/api/v2/swagger.json", "/api/v4|v5/swagger.json")) {
            routes.add(Route.server(GET, path, OpenApiHandler::send));
        }
    }

    private void addBackups(SinkTypes sinks, AuditHandler audits) {

        BackupMonitor monitor = new BackupMonitor(
                databases,
                cluster == null ? null : cluster.cluster()::archiveFindings,
                archives,
                metrics.registry(),
                options.clock());
        BackupHandler backups = new BackupHandler(databases, audit, audits, sinks, options.tls(), monitor);
        routes.add(Route.database(GET, "/api/v5/backup", backups::send));
        routes.add(Route.database(GET, "/api/v5/backup-status", monitor::send));
    }

    /** Comes after the archive, so that a running undo ends before the archive closes. */
    private void addUndo(PerDatabase<Connectors> connectors) {
        UndoHandler undo = new UndoHandler(databases, connectors, archives, cluster != null, audit);
        drain.endStreamsWith(undo::stop);
        routes.add(Route.database(POST, "/api/v5/undo", undo::undo));
    }

    /** Adds the filters, the outermost one first. */
    private void addFilters(Authentication authentication) {
        List<Filter> onLeader = new ArrayList<>(List.of(new FailureAudit(audit), authentication));
        onLeader.add(new AdmitRequests());
        onLeader.add(new RepeatedRequests());

        filters.add(metrics);
        if (options.servesConsole()) {
            filters.add(
                    new ConsoleFiles(databases)); // before the rate limit, which must not keep the page from loading
        }
        filters.addAll(traffic.beforeAuthentication());
        String metricsKey = options.metricsKey();
        if (metricsKey != null) {
            filters.add(new MetricsKey(metricsKey, options.operatorKey(), metrics));
        }
        filters.add(drain);
        if (cluster != null) {
            filters.add(cluster.forwarding(authentication::isOperator));
            drain.endStreamsWith(cluster::endStreams);
            internalFilters.addAll(List.of(cluster.identification(), metrics));
            internalFilters.addAll(traffic.onForwarded());
            internalFilters.addAll(List.of(drain::applyToForwarded, cluster.forwardedRequests()));
            internalFilters.addAll(onLeader);
        }
        filters.addAll(onLeader);
        Path staticContent = options.staticContent();
        if (staticContent != null) {
            filters.add(new StaticFiles(staticContent));
        }
    }
}
