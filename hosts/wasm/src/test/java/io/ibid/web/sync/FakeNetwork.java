package io.ibid.web.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.runtime.login.LoginHttp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A network on which only the test responds. */
public final class FakeNetwork implements Network {
    record FakeRequest(String url, LoginHttp.Listener listener) {
        void respond(int status, String body) {
            listener.onBytes(body.getBytes(UTF_8));
            listener.onComplete(status);
        }
    }

    static final class FakeSocket implements Socket {
        final String url;
        final SocketListener listener;
        final List<byte[]> sent = new ArrayList<>();
        long bufferedBytes;
        boolean isClosed;

        FakeSocket(String url, SocketListener listener) {
            this.url = url;
            this.listener = listener;
        }

        @Override
        public void send(byte[] message) {
            sent.add(message);
            bufferedBytes += message.length;
        }

        @Override
        public long bufferedBytes() {
            return bufferedBytes;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    final List<FakeRequest> requests = new ArrayList<>();
    final List<FakeSocket> sockets = new ArrayList<>();

    @Override
    public Request request(String url, @Nullable String json, LoginHttp.Listener listener) {
        requests.add(new FakeRequest(url, listener));
        return () -> {};
    }

    @Override
    public Socket connect(String url, String probeUrl, SocketListener listener) {
        sockets.add(new FakeSocket(url, listener));
        return sockets.getLast();
    }
}
