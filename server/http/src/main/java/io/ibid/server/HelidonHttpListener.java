package io.ibid.server;

import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.server.tls.TlsChoice;
import org.jspecify.annotations.Nullable;

/** Serves a database with Helidon's web server. Found through {@link java.util.ServiceLoader}. */
public final class HelidonHttpListener implements HttpListener {

    @Override
    public HttpServer start(OpenDatabase database, HttpOptions options) {
        return Server.start(
                database,
                new ServerOptions(options.host(), options.port())
                        .tls(tls(database, options))
                        .staticContent(options.staticContent())
                        .servesConsole(false)
                        .operatorKey(options.apiKey())
                        .acceptsDevices(options.takesPeers())
                        .developmentToken(developmentToken(options)));
    }

    /** A port that other machines can reach has no development logins by default. */
    private static @Nullable String developmentToken(HttpOptions options) {
        return options.developmentToken() != null || !options.takesPeers() || TlsChoice.isExposed(options.host())
                ? options.developmentToken()
                : DevelopmentTokenFile.ofThisProcess().provide();
    }

    /**
     * Chooses the port's TLS. Peers with a credential use TLS inside their WebSocket, so their port needs no
     * certificate to be reachable from other machines.
     */
    private static TlsChoice tls(OpenDatabase database, HttpOptions options) {
        HttpOptions.TlsFiles files = options.tls();
        if (files != null) {
            return new TlsChoice.FromFiles(files.certificate(), files.key());
        }
        return options.takesPeers() && database.sync().mayLeaveMachine()
                ? new TlsChoice.BehindProxy()
                : new TlsChoice.LoopbackOnly();
    }
}
