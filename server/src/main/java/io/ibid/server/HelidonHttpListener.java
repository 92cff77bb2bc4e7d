package io.ibid.server;

import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;

/** Serves a database with Helidon's web server. Found through {@link java.util.ServiceLoader}. */
public final class HelidonHttpListener implements HttpListener {

    @Override
    public HttpServer start(OpenDatabase database, HttpOptions options) {
        return Server.start(
                database,
                new ServerOptions(options.host(), options.port())
                        .operatorKey(options.apiKey())
                        .acceptsDevices(options.takesPeers())
                        .developmentToken(options.developmentToken()));
    }
}
