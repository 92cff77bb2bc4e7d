package io.ibid.server;

import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.sync.SyncService;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Serves a database with Helidon's web server. Found through {@link java.util.ServiceLoader}. */
public final class HelidonHttpListener implements HttpListener {

    @Override
    public HttpServer start(OpenDatabase database, HttpOptions options) {
        ApiKeyFile keyFile = new ApiKeyFile(database.directory());
        String given = options.apiKey();
        ApiKeyFile.Kept key = given != null
                ? new ApiKeyFile.Kept(ApiKey.of(given), null)
                : keyFile.readOrGenerate(new SecureRandom());
        HttpEndpoint endpoint = HttpEndpoint.open(
                new ServedOpenDatabase(database),
                options.host(),
                options.port(),
                key.key(),
                options.takesPeers()
                        ? new SyncService(database, options.developmentToken(), InstantSource.system())
                        : null);
        // Saved only once the port is open: a start that fails never shows its key.
        try {
            if (key.text() != null) {
                keyFile.save(key.key());
            }
        } catch (RuntimeException e) {
            endpoint.close();
            throw e;
        }
        return new Started(endpoint, key.text());
    }

    private record Started(HttpEndpoint endpoint, @Nullable String generatedApiKey) implements HttpServer {
        @Override
        public String host() {
            return endpoint.host();
        }

        @Override
        public int port() {
            return endpoint.port();
        }

        @Override
        public void close() {
            endpoint.close();
        }
    }
}
