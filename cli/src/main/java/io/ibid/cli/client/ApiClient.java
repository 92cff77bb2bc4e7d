package io.ibid.cli.client;

import static io.ibid.server.threshold.ForwardingThreshold.CLIENT_RETRY_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.version.Release;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the routes below {@code /api/v5/} of one database, and turns failures into messages for the user.
 */
public final class ApiClient implements AutoCloseable {
    static final int PROBLEM_BYTES_MAX = 1 << 20;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** The pause between retries. It is short, because a server that has no leader waits for one before it responds. */
    private static final long RETRY_PAUSE_MS = 250;

    private final HttpClient http;
    private final URI base;
    private final @Nullable String apiKey;
    private final @Nullable Path ca;

    /** Whether the next request first asks for the server's version. */
    private volatile boolean mustCheckRelease;

    /** Creates a client that trusts the system's CAs. */
    public ApiClient(String url, @Nullable String database, @Nullable String apiKey) {
        this(url, database, apiKey, null);
    }

    /**
     * Creates a client for one database of one server.
     *
     * @param url {@code http://host:port}, with or without a path
     * @param database the database to name in the path; null for the one that the URL addresses
     * @param ca the PEM file of the CAs to trust; null for the system's CAs
     */
    public ApiClient(String url, @Nullable String database, @Nullable String apiKey, @Nullable Path ca) {
        this.base = base(url, database);
        this.apiKey = apiKey;
        this.ca = ca;
        HttpClient.Builder client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        if (ca != null) {
            client.sslContext(TrustedCertificates.read(ca).context());
        }
        this.http = client.build();
    }

    /** Makes this client reject a server or peer of an unsupported release, before it sends its first request. */
    public ApiClient requiringSupportedRelease() {
        mustCheckRelease = true;
        return this;
    }

    private static URI base(String url, @Nullable String database) {
        try {
            URI uri = new URI(
                    url.replaceFirst("/+$", "") + (database == null ? "" : "/" + segment(database)) + "/api/v5/");
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (isHttp && uri.getHost() != null) {
                return uri;
            }
        } catch (URISyntaxException malformed) {
            throw CommandFailure.usage("--url " + url + " is not a URL: " + malformed.getReason());
        }
        throw CommandFailure.usage("--url " + url + " is not a URL like http://127.0.0.1:4080");
    }

    /** Encodes a string as one segment of a path. */
    public static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns whether the routes lie below a path, such as one that names a database. */
    public boolean hasPath() {
        return !base.getPath().equals("/api/v5/");
    }

    /** Returns the scheme, host and port. */
    public String origin() {
        return base.getScheme() + "://" + base.getAuthority();
    }

    /**
     * Begins a request.
     *
     * @param path the path below {@code /api/v5/}, such as {@code keys}
     */
    public HttpRequest.Builder request(String path) {
        URI url = URI.create(base + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        ForwardProxy.authorize(url, request::header);
        return request;
    }

    /** Sends a JSON object, if any, and returns the JSON object of a successful response. */
    public Value.Struct call(String method, String path, Value.@Nullable Struct body) {
        HttpRequest.Builder request = request(path)
                .header("Content-Type", "application/json")
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(Json.write(body)));
        return object(send(request, new Cancellation()));
    }

    /** Works like {@link #call} with GET, but returns null if the server lacks the route, or denies it to this key. */
    public Value.@Nullable Struct getIfAvailable(String path) {
        HttpResponse<InputStream> response = send(request(path), new Cancellation());
        if (List.of(401, 403, 404).contains(response.statusCode())) {
            abort(response);
            return null;
        }
        return object(response);
    }

    Value.Struct object(HttpResponse<InputStream> response) {
        if (response.statusCode() / 100 != 2) {
            throw rejection(response);
        }
        String unexpected = "the response of " + response.uri() + " is not a JSON object";
        try (InputStream stream = response.body()) {
            if (Json.parse(stream.readAllBytes()) instanceof Value.Struct result) {
                return result;
            }
            throw CommandFailure.failure(unexpected);
        } catch (MalformedException notJson) {
            throw CommandFailure.failure(unexpected + ": " + notJson.getMessage());
        } catch (IOException broken) {
            throw unanswered(broken);
        }
    }

    /**
     * Sends the request, and waits for the head of the response. Cancelling disconnects, which makes the server stop a
     * query. The request is retried while a cluster responds that it is unavailable and has changed nothing.
     */
    public HttpResponse<InputStream> send(HttpRequest.Builder request, Cancellation cancellation) {
        if (mustCheckRelease) {
            HttpResponse<InputStream> whoAmI = sendAfter(0, authorized(request("whoami")), cancellation);
            if (whoAmI.statusCode() == 401) {
                return whoAmI; // the request would fail alike, and the server would count two wrong keys
            }
            requireSupportedRelease(whoAmI);
            mustCheckRelease = false;
        }
        HttpRequest built = authorized(request);
        boolean isRepeatable =
                built.bodyPublisher().map(body -> body.contentLength() >= 0).orElse(true);
        long startNs = System.nanoTime();
        HttpResponse<InputStream> response = sendAfter(0, built, cancellation);
        while (isRepeatable
                && isClusterUnavailable(response)
                && !CLIENT_RETRY_MS.isReachedBy(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs))) {
            abort(response);
            response = sendAfter(RETRY_PAUSE_MS, built, cancellation);
        }
        return response;
    }

    private HttpRequest authorized(HttpRequest.Builder request) {
        if (apiKey != null) {
            request.header("Authorization", "Bearer " + apiKey);
        }
        return request.build();
    }

    private void requireSupportedRelease(HttpResponse<InputStream> whoAmI) {
        String version = versionIn(whoAmI);
        if (version != null && !Release.isSupported(version)) {
            throw CommandFailure.failure(origin() + " runs Ibid " + Printable.line(version)
                    + ", and this command needs 0.6.0 or later; upgrade it, or use the ibid command of its release");
        }
    }

    /** Returns null if the response names no version. The request that follows then reports what is wrong. */
    private static @Nullable String versionIn(HttpResponse<InputStream> whoAmI) {
        try (InputStream body = whoAmI.body()) {
            return Json.parse(body.readNBytes(PROBLEM_BYTES_MAX)) instanceof Value.Struct self
                            && self.get("version") instanceof Value.Text(String version)
                    ? version
                    : null;
        } catch (IOException | MalformedException unreadable) {
            return null;
        }
    }

    /** Returns whether the response is {@code cluster/unavailable}. The body can still be read afterwards. */
    private boolean isClusterUnavailable(HttpResponse<InputStream> response) {
        if (response.statusCode() != 503) {
            return false;
        }
        try {
            response.body().mark(PROBLEM_BYTES_MAX);
            byte[] body = response.body().readNBytes(PROBLEM_BYTES_MAX);
            response.body().reset();
            return ErrorCode.CLUSTER_UNAVAILABLE.text().equals(errorField(body, "code"));
        } catch (IOException broken) {
            throw unanswered(broken);
        }
    }

    private static BodySubscriber<InputStream> body(HttpResponse.ResponseInfo head) {
        return head.statusCode() == 503
                ? BodySubscribers.mapping(BodySubscribers.ofInputStream(), BufferedInputStream::new)
                : BodySubscribers.ofInputStream();
    }

    private HttpResponse<InputStream> sendAfter(long pauseMs, HttpRequest request, Cancellation cancellation) {
        try {
            Thread.sleep(pauseMs);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failure("interrupted");
        }
        CompletableFuture<HttpResponse<InputStream>> sent = http.sendAsync(request, ApiClient::body);
        cancellation.whenRequested(() -> sent.cancel(true));
        try {
            HttpResponse<InputStream> response = sent.get();
            cancellation.whenRequested(() -> abort(response));
            return response;
        } catch (CancellationException cancelled) {
            throw Envelope.cancelled();
        } catch (ExecutionException failed) {
            throw unanswered(failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            sent.cancel(true);
            throw CommandFailure.failure("interrupted");
        }
    }

    static void abort(HttpResponse<InputStream> response) {
        try {
            response.body().close();
        } catch (IOException alreadyBroken) {
            // The reader of the body gets the same error.
        }
    }

    /** Returns the failure for a connection that could not be made, or broke. */
    public CommandFailure unanswered(@Nullable Throwable cause) {
        if (cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException) {
            return CommandFailure.failure("cannot connect to " + origin() + "; check that a server runs at this URL");
        }
        for (Throwable inner = cause; inner != null; inner = inner.getCause()) {
            if (inner instanceof CertificateException rejected) {
                return CommandFailure.failure(untrusted(rejected));
            }
        }
        if (cause instanceof SSLException) {
            return CommandFailure.failure("TLS with " + origin() + " failed: " + cause.getMessage()
                    + "; if the server runs without TLS, use http://");
        }
        return CommandFailure.failure("the connection to " + base.getAuthority() + " broke: " + cause);
    }

    private String untrusted(CertificateException rejected) {
        String problem = "the certificate of " + origin() + " is not trusted: ";
        if (!(rejected.getCause() instanceof CertPathBuilderException)) {
            boolean isWrongName = String.valueOf(rejected.getMessage()).contains("name");
            return problem
                    + rejected.getMessage()
                    + (isWrongName
                            ? "; use a name that it is valid for, or start the server with --tls-name " + base.getHost()
                            : "");
        }
        return problem
                + (ca == null
                        ? "its CA is unknown; pass the CA's certificate, such as the server's ca.pem, with --ca FILE"
                        : "it was not issued by a CA of --ca " + ca);
    }

    /** Reads an error response, and returns a failure with the server's description. */
    public CommandFailure rejection(HttpResponse<InputStream> response) {
        byte[] body;
        try (InputStream stream = response.body()) {
            body = stream.readNBytes(PROBLEM_BYTES_MAX);
        } catch (IOException broken) {
            return unanswered(broken);
        }
        String problem = errorField(body, "description");
        boolean isForbiddenWrite = ErrorCode.PERMISSION_DENIED.text().equals(errorField(body, "code"));
        if (response.statusCode() == 401 && !isForbiddenWrite) {
            return CommandFailure.failure(
                    apiKey == null
                            ? "the server requires an API key: add --api-key KEY"
                            : "the server rejected the API key" + (problem == null ? "" : ": " + problem));
        }
        if (problem != null) {
            return CommandFailure.failure(problem);
        }
        return CommandFailure.failure("the server at " + response.uri() + " responded with HTTP status "
                + response.statusCode() + firstLine(body));
    }

    /** Returns a field of the server's error, or null if the body has another format, as when a proxy has responded. */
    private static @Nullable String errorField(byte[] body, String name) {
        try {
            return Json.parse(body) instanceof Value.Struct envelope
                            && envelope.get("error") instanceof Value.Struct error
                            && error.get(name) instanceof Value.Text text
                    ? text.value()
                    : null;
        } catch (MalformedException notJson) {
            return null;
        }
    }

    private static String firstLine(byte[] body) {
        String text = new String(body, 0, Math.min(body.length, 200), StandardCharsets.UTF_8).strip();
        return text.isEmpty() ? "" : ": " + text.lines().findFirst().orElse("");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
