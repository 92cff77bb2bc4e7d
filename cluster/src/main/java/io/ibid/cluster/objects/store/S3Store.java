package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.S3_LIST_KEYS;
import static io.ibid.cluster.objects.store.ObjectThreshold.S3_REQUEST_MS;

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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Objects in a bucket of S3 or of a compatible server. It contacts only that server, with the credentials that it was given. */
public final class S3Store implements ObjectStore {
    private static final int ATTEMPTS = 3;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The JDK's client sets these itself. */
    private static final Set<String> AUTOMATIC_HEADERS = Set.of("host", "content-length");

    private final S3Bucket bucket;
    private final HttpClient http;
    private final Client s3;

    /** @param sessionToken only temporary credentials have one */
    public S3Store(S3Bucket bucket, String accessKey, String secretKey, @Nullable String sessionToken) {
        this.bucket = bucket;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
        this.s3 = Client.s3()
                .region(bucket.region())
                .credentials(
                        sessionToken == null
                                ? Credentials.of(accessKey, secretKey)
                                : Credentials.of(accessKey, secretKey, sessionToken))
                .httpClient((url, method, headers, body, connectMs, readMs) -> send(url, method, headers, body))
                .retryMaxAttempts(ATTEMPTS)
                .retryStatusCodes(408, 429, 500, 502, 503, 504)
                .retryException(
                        failure -> failure instanceof IOException && !(failure instanceof InterruptedIOException))
                .build();
    }

    /** The library's own HTTP client has no timeout for sending, and ignores interrupts. */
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
            HttpResponse<byte[]> response = pending.get(S3_REQUEST_MS.startTimer(), TimeUnit.MILLISECONDS);
            InputStream content = new ByteArrayInputStream(response.body());
            return new ResponseInputStream(
                    content, response.statusCode(), response.headers().map(), content);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() instanceof ConnectException ? "cannot connect" : String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            S3_REQUEST_MS.expired();
            throw new InterruptedIOException("no response within " + S3_REQUEST_MS.value() + " ms");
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
                call("write", key, object(key).method(HttpMethod.PUT).requestBody(content)));
    }

    @Override
    public byte @Nullable [] get(String key) {
        Response response = call("read", key, object(key));
        return isMissingKey(response) ? null : requireOk("read", key, response).content();
    }

    @Override
    public void list(String prefix, Consumer<String> visitor) {
        String token = "";
        do {
            XmlElement page = listPage(prefix, token);
            for (XmlElement object : page.childrenWithName("Contents")) {
                String key = text(object, "Key");
                // Some servers list folders as objects.
                if (!key.endsWith("/")) {
                    visitor.accept(key.substring(bucket.prefix().length()));
                }
            }
            token = text(page, "NextContinuationToken");
        } while (S3_LIST_KEYS.observe(!token.isEmpty()));
    }

    private XmlElement listPage(String prefix, String token) {
        Request request = s3.url(bucket.url())
                .query("list-type", "2")
                .query("max-keys", Long.toString(S3_LIST_KEYS.value()))
                .query("prefix", bucket.prefix() + prefix);
        if (!token.isEmpty()) {
            request.query("continuation-token", token);
        }
        XmlElement page = xml(requireOk("list", prefix, call("list", prefix, request)));
        if (page == null || !page.name().equals("ListBucketResult")) {
            throw failure("list", prefix, "the response is not from an S3 server", null);
        }
        return page;
    }

    @Override
    public void delete(String key) {
        Response response = call("delete", key, object(key).method(HttpMethod.DELETE));
        if (!isMissingKey(response)) {
            requireOk("delete", key, response);
        }
    }

    private Request object(String key) {
        return s3.url(bucket.url() + bucket.prefix() + key);
    }

    private Response call(String operation, String key, Request request) {
        try {
            return request.response();
        } catch (RuntimeException e) {
            // The library wraps the failure of its last attempt.
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw failure(operation, key, String.valueOf(cause.getMessage()), e);
        }
    }

    /** A missing bucket, or a proxy, responds with 404 too. */
    private static boolean isMissingKey(Response response) {
        XmlElement error = response.statusCode() == 404 ? xml(response) : null;
        return error != null && text(error, "Code").equals("NoSuchKey");
    }

    private Response requireOk(String operation, String key, Response response) {
        if (response.isOk()) {
            return response;
        }
        XmlElement error = xml(response);
        String reason = error == null ? "" : " " + text(error, "Code") + ": " + text(error, "Message");
        throw failure(operation, key, "status " + response.statusCode() + reason, null);
    }

    /** Null if the body is not XML. */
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

    private IbidException failure(String operation, String key, String reason, @Nullable Throwable cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "cannot " + operation + " " + key + " in the object store " + bucket + ": " + reason,
                cause);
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
