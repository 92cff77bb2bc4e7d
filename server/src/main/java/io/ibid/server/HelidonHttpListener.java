package io.ibid.server;

import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.tls.TlsChoice;

/** Serves a database with Helidon's web server. Found through {@link java.util.ServiceLoader}. */
public final class HelidonHttpListener implements HttpListener {

    @Override
    public HttpServer start(OpenDatabase database, HttpOptions options) {
        HttpOptions.TlsFiles tls = options.tls();
        return Server.start(
                database,
                new ServerOptions(options.host(), options.port())
                        .tls(
                                tls == null
                                        ? new TlsChoice.LoopbackOnly()
                                        : new TlsChoice.FromFiles(tls.certificate(), tls.key()))
                        .staticContent(options.staticContent())
                        .servesConsole(false)
                        .operatorKey(options.apiKey())
                        .acceptsDevices(options.takesPeers())
                        .developmentToken(options.developmentToken()));
    }
}
