package io.ibid.server.admin;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.audit.AuditHandler;
import io.ibid.server.audit.AuditLog;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.backup.Manifest;
import io.ibid.server.database.DatabaseConfiguration;
import io.ibid.server.database.Databases;
import io.ibid.server.feed.SinkTypes;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Role;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /api/v5/backup}: streams a backup of the running databases. Runs in the connection's thread. */
public final class BackupHandler {
    /** The response has this header if the backup is encrypted. */
    public static final String ENCRYPTED_HEADER = "X-Ibid-Encrypted";

    private static final Logger LOG = LoggerFactory.getLogger(BackupHandler.class);
    private static final String ACTION = "backup.create";

    private final Databases databases;
    private final AuditLog audit;
    private final AuditHandler auditEntries;
    private final SinkTypes sinks;
    private final TlsChoice tls;
    private final BackupMonitor monitor;

    public BackupHandler(
            Databases databases,
            AuditLog audit,
            AuditHandler auditEntries,
            SinkTypes sinks,
            TlsChoice tls,
            BackupMonitor monitor) {
        this.databases = databases;
        this.audit = audit;
        this.auditEntries = auditEntries;
        this.sinks = sinks;
        this.tls = tls;
        this.monitor = monitor;
    }

    public void send(Exchange exchange) {
        boolean isOperator = exchange.principal().role().includes(Role.OPERATOR);
        if (!isOperator && holdsAuthorityOfOthers(exchange.databaseId())) {
            throw Failure.unauthorized(
                            "the backup of the main database " + exchange.databaseId()
                                    + " needs the operator key, because its CA signs the TLS certificate of the server's other databases too")
                    .rejection();
        }
        boolean isWholeServer = namesWholeServer(exchange, databases) && isOperator;
        boolean hasInlineErrors = hasOption(exchange, "errors", "inline");
        List<BackupSource> sources = new ArrayList<>();
        Manifest sent;
        try (Lease place = exchange.share().take(Resource.BACKUPS)) {
            if (isWholeServer) {
                sources.addAll(databases.backupSources());
            } else {
                sources.add(exchange.database().open().backupSource());
            }
            for (BackupSource source : sources) {
                source.replaceAuditLog(out -> auditEntries.export(source.databaseId(), out));
                if (!isOperator) {
                    OperatorSecrets.withholdFrom(source, sinks);
                }
            }
            sent = stream(exchange, sources, hasInlineErrors);
        } finally {
            sources.forEach(BackupSource::close);
        }
        if (sent != null) {
            monitor.onBackup(sent);
        }
    }

    /**
     * Returns whether this database's CA also signs the TLS certificate that other databases use. The CA cannot be
     * withheld from a backup like other secrets, because the restored database would then lock its clients out.
     */
    private boolean holdsAuthorityOfOthers(String databaseId) {
        return tls instanceof TlsChoice.FromOwnAuthority
                && databaseId.equals(databases.mainId())
                && databases.currentIds().size() > 1;
    }

    /**
     * Returns whether the request asks for all databases, if the operator makes it. A host name that selects the main
     * database does not narrow the backup, because it may be the server's only name.
     */
    public static boolean namesWholeServer(Exchange exchange, Databases databases) {
        return !hasOption(exchange, "scope", "database")
                && !exchange.hasDatabaseInPath()
                && exchange.databaseId().equals(databases.mainId());
    }

    /** Returns whether the query has the parameter, which has only one valid value. */
    private static boolean hasOption(Exchange exchange, String name, String only) {
        String value = exchange.request().query().first(name).orElse(null);
        if (value != null && !value.equals(only)) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "the parameter " + name + " can only be " + only + ", not " + value);
        }
        return value != null;
    }

    /**
     * Streams the backup. The status is sent first, so a later failure can only append its message to the body. The
     * connection is then aborted, which every HTTP client notices, but which may lose the message.
     *
     * @param hasInlineErrors whether the client verifies the backup itself, and prefers a complete response that ends
     *     with the message
     * @return null unless the whole backup was sent
     */
    private @Nullable Manifest stream(Exchange exchange, List<BackupSource> sources, boolean hasInlineErrors) {
        ServerResponse response = exchange.response();
        response.header(HeaderNames.CONTENT_TYPE, "application/zip");
        response.header(HeaderNames.CACHE_CONTROL, "no-store");
        response.header(HeaderNames.create("X-Accel-Buffering"), "no"); // keeps nginx from writing it to its disk
        if (sources.getFirst().encryptionKey() != null) {
            response.header(HeaderNames.create(ENCRYPTED_HEADER), "true");
        }
        if (exchange.isHead()) {
            response.send();
            return null;
        }
        BackupOutput body = new BackupOutput(response.outputStream(), exchange.principal(), exchange.share());
        try {
            Manifest manifest = null;
            try {
                manifest = body.writeBackup(sources);
                audit.record(exchange, ACTION, details(manifest));
            } catch (IbidException e) {
                recordFailure(exchange, e);
                if (!hasInlineErrors) {
                    throw new CloseConnectionException("the backup failed", e);
                }
            }
            body.close();
            return manifest;
        } catch (IOException e) {
            recordFailure(exchange, e);
            throw new CloseConnectionException("the backup was not sent completely", e);
        }
    }

    private static Value.Struct details(Manifest manifest) {
        Value.Struct.Builder commits = Value.Struct.builder();
        manifest.databases().forEach(database -> commits.put(database.id(), Value.of(database.commit())));
        return Value.Struct.builder().put("commits", commits.build()).build();
    }

    /** Audits an incomplete backup, because the client may still have received keys and documents. */
    private void recordFailure(Exchange exchange, Exception cause) {
        String reason = String.valueOf(cause.getMessage());
        LOG.warn("A backup for {} was not completed: {}", exchange.principal().name(), reason);
        audit.recordFailure(exchange, ACTION, reason);
    }

    /** The single list of the operator's secrets in a database, which an administrator's backup must not contain. */
    private static final class OperatorSecrets {
        private OperatorSecrets() {}

        static void withholdFrom(BackupSource source, SinkTypes sinks) {
            source.keepOnlyOwnKeys(); // not the operator key's hash, nor a regional server's login at its upstream
            StoreCheckpoint store = source.checkpoint();
            store.replaceLocalState(DatabaseConfiguration.NAMESPACE, Map.of());
            DeviceCredentials.withholdDevelopmentToken(store);
            store.replaceFeeds(feed -> feed.withSink(sinks.withoutOperatorSecrets(feed.sink())));
        }
    }
}
