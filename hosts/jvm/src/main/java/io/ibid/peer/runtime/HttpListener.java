package io.ibid.peer.runtime;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ServiceLoader;

/**
 * Serves databases over HTTP. The embedded peer has no web server of its own; the module {@code server} provides one,
 * found through {@link ServiceLoader}.
 */
public interface HttpListener {

    /**
     * Opens the port, and serves the database until the returned server is closed. That does not close the database.
     *
     * @throws IbidException {@code transport/listen-failed} if the port cannot be opened,
     *     {@code transport/identity-required} for an address that other machines can reach, {@code validation/invalid}
     *     for a key that is too short
     */
    HttpServer start(OpenDatabase database, HttpOptions options);

    /**
     * Returns the implementation on the class path.
     *
     * @throws IbidException {@code sdk/unsupported} if there is none
     */
    static HttpListener find() {
        return ServiceLoader.load(HttpListener.class, HttpListener.class.getClassLoader())
                .findFirst()
                .orElseThrow(
                        () -> new IbidException(
                                ErrorCode.SDK_UNSUPPORTED,
                                "cannot listen for HTTP: the module ibid-server is not on the class path; add it, or listen for peers with listen.tcp"));
    }
}
