package io.ibid.peer.transport.login;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.http.HttpConnection;
import io.ibid.peer.transport.http.Response;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.runtime.login.LoginProtocol;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Sends the HTTP requests of logins, each on an I/O thread. Thread-safe. */
public final class LoginClient implements LoginHttp {
    private final WebClient client;

    public LoginClient(WebClient client) {
        this.client = client;
    }

    @Override
    public Connection open(ServerAddress server) {
        return new ReusedConnection(server);
    }

    @Override
    public void setRoutingHint(long hint) {
        client.setRoutingHint(hint);
    }

    /** Uses one socket for both requests of a login, which saves a TLS handshake. */
    private final class ReusedConnection implements Connection {
        private final ServerAddress server;
        private volatile @Nullable HttpConnection connection;
        private volatile boolean isClosed;

        ReusedConnection(ServerAddress server) {
            this.server = server;
        }

        @Override
        public void send(URI uri, @Nullable String json, Listener listener) {
            Runnable endWork = Host.current().beginSyncWork();
            Platform.current().startIo("ibid-login-" + server, () -> {
                try {
                    Loopback.requireUnlessSecure(server);
                    Response response = exchange(uri, json, new Body(listener));
                    String obstacle = response.obstacle();
                    if (obstacle != null) {
                        throw new IOException(LoginProtocol.describeStatus(uri, response.status()) + obstacle);
                    }
                    listener.onComplete(response.status());
                } catch (IbidException forbidden) {
                    listener.onForbidden(forbidden);
                } catch (IOException | RuntimeException | OutOfMemoryError failed) {
                    listener.onFailure(NetworkErrors.classify(failed));
                } finally {
                    endWork.run();
                }
            });
        }

        /** Connects again if the server or a proxy has closed the socket since the first request. */
        private Response exchange(URI uri, @Nullable String json, Body body) throws IOException {
            HttpConnection used = connection;
            if (used != null && !used.isClosed()) {
                try {
                    return used.exchange(uri, json, body);
                } catch (IOException failed) {
                    used.close();
                    if (body.hasBegun || NetworkErrors.classify(failed).kind() != Kind.CLOSED) {
                        throw failed;
                    }
                }
            }
            HttpConnection fresh = client.newConnection();
            connection = fresh;
            if (isClosed) {
                fresh.close();
            }
            return fresh.exchange(uri, json, body);
        }

        @Override
        public void close() {
            isClosed = true;
            HttpConnection open = connection;
            if (open != null) {
                open.close();
            }
        }
    }

    /** Passes a response's body to the listener. */
    private static final class Body extends OutputStream {
        private final Listener listener;
        private boolean hasBegun;

        Body(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] piece, int offset, int length) {
            hasBegun = true;
            listener.onBytes(Arrays.copyOfRange(piece, offset, offset + length));
        }
    }
}
