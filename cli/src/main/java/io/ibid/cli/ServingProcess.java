package io.ibid.cli;

import io.ibid.cli.terminal.CommandFailure;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.FileErrors;
import io.ibid.core.env.Logs;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.logging.LogRotation;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.Device;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.CertificateAuthority;
import io.ibid.peer.transport.Pem;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One database that this process serves until somebody ends the process: what {@code serve} and {@code peer} have in common. What is
 * open is closed in reverse order, so that a client never meets a closed database behind an open port.
 */
final class ServingProcess implements AutoCloseable {
    private final OpenDatabase database;
    private final ProcessOptions service;
    private final PrintWriter out;
    private final PrintWriter err;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final StringBuilder ready = new StringBuilder("ready");
    private @Nullable Server server;

    /** Opens the database. */
    ServingProcess(DatabaseOptions options, ProcessOptions service, PrintWriter out, PrintWriter err) {
        this.service = service;
        this.out = out;
        this.err = err;
        this.database = OpenDatabase.open(options);
        open.push(database);
        if (!options.server()) {
            keepLog(database.directory().resolve(LogRouter.FOLDER));
        }
        database.mesh().introduce(Device.described(service.deviceName(), PeerDescription.NO_METADATA));
    }

    /** In files too, so that a server can ask for it. On stderr comes what came before. */
    private void keepLog(Path folder) {
        LogRouter log = LogRouter.INSTANCE;
        Logger provider = LoggerFactory.getLogger("io.ibid");
        Stream.of(Level.values())
                .filter(provider::isEnabledForLevel)
                .max(Comparator.naturalOrder())
                .ifPresent(log::setMinimum);
        Logs.install(log);
        log.open(folder, () -> LogRotation.of(database.parameters()));
        open.push(() -> log.close(folder));
    }

    /** Answers statements over HTTP. */
    void http(ServerOptions options) {
        server = Server.start(database, options);
        open.push(server);
        if (options.tls() instanceof TlsChoice.FromOwnAuthority) {
            publishAuthority();
        }
        ready.append(" http=").append(server.scheme()).append("://").append(new Address(server.host(), server.port()));
        String generated = server.generatedApiKey();
        if (generated != null) {
            err.println("The API key of this server is " + generated
                    + " (it is shown this once; --api-key or IBID_OPERATOR_KEY sets another).");
        }
    }

    /** Writes the certificate that clients of the HTTP port must trust into the data folder. */
    private void publishAuthority() {
        Path file = database.directory().resolveSibling("ca.pem");
        String pem = Pem.of(CertificateAuthority.open(database.directory(), database.databaseId())
                .certificate());
        try {
            DurableFile.write(file, pem.getBytes(StandardCharsets.US_ASCII), false);
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write the CA certificate " + file + ": " + FileErrors.reason(e));
        }
        err.println("The TLS certificate is from this server's own CA. Clients trust it with: --ca " + file);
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
        database.sync().listening().forEach(address -> ready.append(" peer=").append(address));
    }

    /** Prints the ready line and stays until the process is told to end, then closes everything and ends it. */
    int serve() {
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(closed), "ibid-shutdown"));
        out.println(ready.append(" database=").append(database.databaseId()));
        out.flush();
        try {
            closed.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    /** A signal alone would make the exit code 143, which says that it did not end well. */
    @SuppressWarnings("CatchAndPrintStackTrace")
    private void end(CountDownLatch closed) {
        int code = 0;
        try {
            if (server != null) {
                service.drain(server);
            }
            close();
        } catch (RuntimeException failure) {
            Console.error(err, String.valueOf(failure.getMessage()));
            code = CommandFailure.FAILURE;
        }
        out.flush();
        err.flush();
        closed.countDown();
        Runtime.getRuntime().halt(code);
    }

    @Override
    public synchronized void close() {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (RuntimeException failure) {
                throw failure;
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }
    }
}
