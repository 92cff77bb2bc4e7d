package io.ibid.web.js;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.web.sync.Network;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Uint8Array;

/** Binds the network to {@code worker/network.ts}. */
public final class NetworkBinding implements Network {
    /** The part {@code network} of the host. */
    public interface JsNetwork extends JSObject {
        JsRequest request(String url, @Nullable String json, OnBytes onBytes, OnStatus onComplete, OnFailure onFailure);

        JsSocket connect(String url, String probeUrl, Task onOpen, OnBytes onMessage, OnFailure onClose);
    }

    public interface JsRequest extends JSObject {
        void close();
    }

    public interface JsSocket extends JSObject {
        void send(Uint8Array message);

        double bufferedBytes();

        void close();
    }

    @JSFunctor
    public interface OnBytes extends JSObject {
        void accept(Uint8Array bytes);
    }

    @JSFunctor
    public interface OnStatus extends JSObject {
        void accept(int status);
    }

    @JSFunctor
    public interface OnFailure extends JSObject {
        void accept(String kind, String text);
    }

    private final JsNetwork host;

    NetworkBinding(JsNetwork host) {
        this.host = host;
    }

    @Override
    public Request request(String url, @Nullable String json, LoginHttp.Listener listener) {
        JsRequest request = host.request(
                url,
                json,
                piece -> listener.onBytes(JsBytes.toJava(piece)),
                listener::onComplete,
                (kind, text) -> listener.onFailure(failure(kind, text)));
        return () -> request.close();
    }

    @Override
    public Socket connect(String url, String probeUrl, SocketListener listener) {
        JsSocket socket = host.connect(
                url,
                probeUrl,
                listener::onOpen,
                message -> listener.onMessage(JsBytes.toJava(message)),
                (kind, text) -> listener.onClose(failure(kind, text)));
        return new Socket() {
            @Override
            public void send(byte[] message) {
                socket.send(JsBytes.toJs(message));
            }

            @Override
            public long bufferedBytes() {
                return (long) socket.bufferedBytes();
            }

            @Override
            public void close() {
                socket.close();
            }
        };
    }

    private static ConnectionFailure failure(String kind, String text) {
        return new ConnectionFailure(Kind.valueOf(kind), text);
    }
}
