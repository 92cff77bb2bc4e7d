package io.ibid.cli.service;

import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ContinuousArchive;
import io.ibid.core.env.Logs;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.logging.LogRotation;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One database that this process serves until the process is stopped. Both a single server and a peer use this class.
 */
final class ServingProcess implements AutoCloseable {
    private final ServiceLifecycle lifecycle;
    private final OpenDatabase database;
    private final @Nullable ContinuousArchive archive;

    /** Opens the database. */
    ServingProcess(ServiceLifecycle lifecycle, @Nullable ArchiveSettings archiving, String deviceName) {
        this.lifecycle = lifecycle;
        this.archive = archiving == null ? null : lifecycle.own(ContinuousArchive.open(archiving, lifecycle.main()));
        DatabaseOptions options =
                archive == null ? lifecycle.main() : lifecycle.main().recordedBy(archive);
        this.database = lifecycle.own(options.server() ? OpenDatabase.open(options) : OpenDatabase.openDevice(options));
        if (!options.server()) {
            keepLog(database.directory().resolve(LogRouter.FOLDER));
        }
        database.mesh().introduce(JvmMachine.described(deviceName, PeerDescription.NO_METADATA));
    }

    /** Also writes the log to files, so that a server can request it. The output on stderr stays the same. */
    private void keepLog(Path folder) {
        LogRouter log = LogRouter.INSTANCE;
        Logger provider = LoggerFactory.getLogger("io.ibid");
        Stream.of(Level.values())
                .filter(provider::isEnabledForLevel)
                .max(Comparator.naturalOrder())
                .ifPresent(log::setMinimum);
        Logs.install(log);
        log.open(folder, () -> LogRotation.of(database.parameters()), database.cipher());
        lifecycle.own(() -> log.close(folder));
    }

    /** Starts the HTTP port. */
    void http(ServerOptions options) {
        lifecycle.announce(Server.start(database, options.archive(archive)), options);
    }

    /** Applies options that must be in force before a port opens. */
    void configure(Consumer<OpenDatabase> options) {
        options.accept(database);
    }

    /** Fetches the attachments of all documents, as a server does. */
    void fetchAttachments() {
        database.attachments().fetchAutomatically();
    }

    /** Listens for peers and dials peers. */
    void sync(List<String> listen, List<String> connect) {
        database.sync().start(listen, connect);
        database.sync().listening().forEach(lifecycle::announcePeerPort);
    }

    /** See {@link ServiceLifecycle#serve}. */
    int serve() {
        return lifecycle.serve();
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
