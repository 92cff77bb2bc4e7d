package io.ibid.cli.service;

import io.ibid.cli.options.Address;
import io.ibid.cli.terminal.Console;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.TlsChoice;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The ready line and the shutdown of {@code serve} and {@code peer}. Resources are closed in reverse order, so that a
 * client never finds a closed database behind an open port.
 */
final class ServiceLifecycle implements AutoCloseable {
    private final DatabaseOptions main;
    private final ProcessOptions service;
    private final PrintWriter out;
    private final PrintWriter err;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final StringBuilder ready = new StringBuilder("ready");
    private @Nullable Server server;
    private @Nullable String consoleUrl;
    private boolean hasOwnAuthority;
    private boolean hasDefaultToken;

    ServiceLifecycle(DatabaseOptions main, ProcessOptions service, PrintWriter out, PrintWriter err) {
        this.main = main;
        this.service = service;
        this.out = out;
        this.err = err;
    }

    /** Returns the options of the main database, with the system parameters of the command line. */
    DatabaseOptions main() {
        return main;
    }

    <T extends AutoCloseable> T own(T resource) {
        open.push(resource);
        return resource;
    }

    /** Takes ownership of a server that has just started, and tells the operator how to reach it. */
    void announce(Server started, ServerOptions options) {
        server = own(started);
        hasOwnAuthority = options.tls() instanceof TlsChoice.FromOwnAuthority;
        hasDefaultToken = options.defaultToken() != null;
        ready.append(" http=")
                .append(started.scheme())
                .append("://")
                .append(new Address(started.host(), started.port()));
        consoleUrl = started.scheme() + "://" + new Address(browserHost(started.host(), options.tls()), started.port())
                + "/";
        String generated = started.generatedApiKey();
        if (generated != null) {
            handOver(generated);
        }
    }

    /** Gives the operator a generated key. Only a terminal shows it, because a log has other readers. */
    private void handOver(String key) {
        Path file = Objects.requireNonNull(main.directory()).resolveSibling(main.databaseId() + ".operator-key");
        try {
            DurableFile.write(file, (key + "\n").getBytes(StandardCharsets.US_ASCII), /* secret= */ true);
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write the generated API key to " + file + ": " + FileErrors.reason(e)
                    + "; set a key with --api-key or IBID_OPERATOR_KEY");
        }
        err.println("The API key of this server is " + (Console.showsProgress() ? key + ", and is " : "") + "in " + file
                + " (move that file to a safe place; --api-key or IBID_OPERATOR_KEY sets another key).");
    }

    /** Returns a host that a browser can open, which a wildcard address is not. */
    private static String browserHost(String host, TlsChoice tls) {
        if (tls instanceof TlsChoice.FromOwnAuthority(List<String> names) && !names.isEmpty()) {
            return names.getFirst();
        }
        return host.matches("[0.:]+") ? "localhost" : host;
    }

    void announcePeerPort(String address) {
        ready.append(" peer=").append(address);
    }

    /** Writes the certificate that clients of the HTTP port must trust into the data folder, also after a rotation. */
    private void publishAuthority(Server started) {
        Path file = Objects.requireNonNull(main.directory()).resolveSibling("ca.pem");
        started.followAuthority(certificate -> {
            try {
                DurableFile.write(file, Pem.of(certificate).getBytes(StandardCharsets.US_ASCII), false);
            } catch (IOException e) {
                throw CommandFailure.failure("cannot write the CA certificate " + file + ": " + FileErrors.reason(e));
            }
        });
        err.println("The TLS certificate is from this server's own CA. Clients trust it with: --ca " + file);
    }

    /** Prints the ready line, and waits for a signal. The shutdown hook then closes everything and ends the process. */
    int serve() {
        if (server != null && hasOwnAuthority) {
            publishAuthority(server); // only now has a server of a cluster read the rotations
        }
        CountDownLatch closed = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(closed), "ibid-shutdown"));
        DevelopmentTokenFile token = DevelopmentTokenFile.ofThisProcess();
        if (hasDefaultToken && Files.exists(token.file())) {
            err.println("Until the database has a provider, devices log in with the token in " + token.file());
        }
        if (main.server()) {
            err.println("The console is at " + consoleUrl);
            err.flush();
        }
        out.println(ready.append(" database=").append(main.databaseId()));
        out.flush();
        service.watchStdin();
        try {
            closed.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    /**
     * Drains and closes the server, and halts with an explicit exit code. After a signal the JVM would exit with 143,
     * which indicates a failure.
     */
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
