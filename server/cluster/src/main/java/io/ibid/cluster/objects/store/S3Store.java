package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIST_KEYS;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Objects in a bucket of S3 or of a compatible server. Each call makes one request, and waits for the response or an
 * interrupt.
 */
public final class S3Store implements ObjectStore {
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

    /** The error codes of outdated credentials. Any status 403 may mean the same. */
    private static final Set<String> REJECTED_TOKEN = Set.of("ExpiredToken", "InvalidToken", "TokenRefreshRequired");

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The JDK's client sets these itself. */
    private static final Set<String> AUTOMATIC_HEADERS = Set.of("host", "content-length");

    private final S3Bucket bucket;
    private final HttpClient http;
    private final S3Credentials.Source credentials;

    public S3Store(S3Bucket bucket, S3Credentials.Source credentials) {
        this.bucket = bucket;
        this.credentials = credentials;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
    }

    private Client signer(S3Credentials keys) {
        return Client.s3()
                .region(bucket.region())
                .credentials(
                        keys.sessionToken() == null
                                ? Credentials.of(keys.accessKey(), keys.secretKey())
                                : Credentials.of(keys.accessKey(), keys.secretKey(), keys.sessionToken()))
                .httpClient((url, method, headers, body, connectMs, readMs) -> send(url, method, headers, body))
                .retryMaxAttempts(1)
                .build();
    }

    /**
     * Sends a request with the JDK's HTTP client. The library's own client has no timeout for sending, and ignores
     * interrupts.
     */
    private ResponseInputStream send(URL url, String method, Map<String, String> headers, byte @Nullable [] body)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url.toString()))
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
        headers.forEach((name, value) -> {
            if (!AUTOMATIC_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                request.header(name, value);
            }
        });
        Future<HttpResponse<byte[]>> pending = http.sendAsync(request.build(), BodyHandlers.ofByteArray());
        try {
            HttpResponse<byte[]> response = pending.get();
            InputStream content = new ByteArrayInputStream(response.body());
            return new ResponseInputStream(
                    content, response.statusCode(), response.headers().map(), content);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof ConnectException ? "cannot connect" : String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            pending.cancel(true);
        }
    }

    @Override
    public void put(String key, byte[] content) {
        requireOk(
                "write",
                key,
                call("write", key, s3 -> object(s3, key).method(HttpMethod.PUT).requestBody(content)));
    }

    @Override
    public byte @Nullable [] get(String key) {
        Response response = call("read", key, s3 -> object(s3, key));
        return isMissingKey(response) ? null : requireOk("read", key, response).content();
    }

    @Override
    public Page list(String prefix, String after, String position) {
        XmlElement page = listPage(prefix, after, position);
        List<Entry> entries = page.childrenWithName("Contents").stream()
                .filter(object -> !text(object, "Key").endsWith("/")) // some servers list folders as objects
                .map(object -> entry(prefix, object))
                .filter(entry -> entry.key().compareTo(after) > 0)
                .toList();
        String next = text(page, "NextContinuationToken");
        return new Page(entries, List.of(), S3_LIST_KEYS.observe(!next.isEmpty()) ? next : "");
    }

    private Entry entry(String prefix, XmlElement object) {
        String key = text(object, "Key").substring(bucket.prefix().length());
        try {
            return new Entry(key, Long.parseLong(text(object, "Size")), text(object, "ETag"));
        } catch (NumberFormatException e) {
            throw rejection("list", prefix, "the response lacks the size of " + key);
        }
    }

    private XmlElement listPage(String prefix, String after, String token) {
        Response response = call("list", prefix, s3 -> {
            Request request = s3.url(bucket.url())
                    .query("list-type", "2")
                    .query("max-keys", Long.toString(S3_LIST_KEYS.value()))
                    .query("prefix", bucket.prefix() + prefix);
            if (!token.isEmpty()) {
                return request.query("continuation-token", token);
            }
            return after.compareTo(prefix) > 0 ? request.query("start-after", bucket.prefix() + after) : request;
        });
        XmlElement page = xml(requireOk("list", prefix, response));
        if (page == null || !page.name().equals("ListBucketResult")) {
            throw rejection("list", prefix, "the response is not from an S3 server");
        }
        return page;
    }

    @Override
    public void delete(String key) {
        Response response = call("delete", key, s3 -> object(s3, key).method(HttpMethod.DELETE));
        if (!isMissingKey(response)) {
            requireOk("delete", key, response);
        }
    }

    private Request object(Client s3, String key) {
        return s3.url(bucket.url() + bucket.prefix() + key);
    }

    /**
     * Signs and sends one request.
     *
     * @throws TransientFailure if a retry might get a different response
     */
    private Response call(String operation, String key, Function<Client, Request> request) {
        S3Credentials keys = credentials.get();
        Response response;
        try {
            response = request.apply(signer(keys)).response();
        } catch (RuntimeException e) {
            // The library wraps the failure.
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new TransientFailure(describe(operation, key, String.valueOf(cause.getMessage())), e);
        }
        int status = response.statusCode();
        String code = status == 400 ? errorCode(response) : "";
        if (TRANSIENT_STATUSES.contains(status)
                || code.equals("RequestTimeout")
                || ((status == 403 || REJECTED_TOKEN.contains(code)) && credentials.onRejected(keys))) {
            throw new TransientFailure(describe(operation, key, reason(response)), null);
        }
        return response;
    }

    /** Checks the error code as well as the status, because a missing bucket or a proxy responds with 404 too. */
    private static boolean isMissingKey(Response response) {
        return response.statusCode() == 404 && errorCode(response).equals("NoSuchKey");
    }

    private Response requireOk(String operation, String key, Response response) {
        if (response.isOk()) {
            return response;
        }
        throw rejection(operation, key, reason(response));
    }

    private static String errorCode(Response response) {
        XmlElement error = xml(response);
        return error == null ? "" : text(error, "Code");
    }

    private static String reason(Response response) {
        XmlElement error = xml(response);
        return "status " + response.statusCode()
                + (error == null ? "" : " " + text(error, "Code") + ": " + text(error, "Message"));
    }

    /** Parses the body, or returns null if it is not XML. */
    private static @Nullable XmlElement xml(Response response) {
        try {
            return response.content().length == 0 ? null : XmlElement.parse(response.contentUtf8());
        } catch (XmlParseException e) {
            return null;
        }
    }

    private static String text(XmlElement parent, String name) {
        return parent.childrenWithName(name).stream()
                .map(XmlElement::content)
                .findFirst()
                .orElse("");
    }

    private IbidException rejection(String operation, String key, String reason) {
        return new IbidException(ErrorCode.STORE_BACKEND, describe(operation, key, reason));
    }

    private String describe(String operation, String key, String reason) {
        return "cannot " + operation + " " + key + " in the object store " + bucket + ": " + reason;
    }

    @Override
    public String location() {
        return bucket.toString();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
