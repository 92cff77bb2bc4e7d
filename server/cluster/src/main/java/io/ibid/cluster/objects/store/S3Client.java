package io.ibid.cluster.objects.store;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.http.RenewedHttpClient;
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
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs and sends the requests for one bucket. Thread-safe. A call waits for the response or an interrupt, and throws a
 * {@link TransientFailure} if a retry might get a different response.
 */
final class S3Client implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(S3Client.class);

    /** Those above 504 come from Cloudflare's proxies. */
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 500, 502, 503, 504, 520, 521, 522, 523, 524);

    /** The error codes that ask for fewer requests, or for one write of a key at a time. So does any status 429. */
    private static final Set<String> THROTTLED = Set.of("SlowDown", "OperationAborted");

    private static final Set<String> OUTDATED_CREDENTIALS = Set.of(
            "ExpiredToken", "InvalidToken", "TokenRefreshRequired", "InvalidAccessKeyId", "SignatureDoesNotMatch");

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** The JDK's client sets these itself. */
    private static final Set<String> AUTOMATIC_HEADERS = Set.of("host", "content-length");

    /** S3 tolerates 15 minutes. A smaller change of the skew is noise. */
    private static final long MIN_SKEW_CHANGE_MS = 60_000;

    private final S3Bucket bucket;
    private final S3Credentials.Source credentials;

    /** It opens a connection for each concurrent request, without a limit, and reuses them. */
    private final RenewedHttpClient http = new RenewedHttpClient(
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT));

    /** How far the server's clock is ahead of this machine's, once the server has rejected a signature for that. */
    private final AtomicLong skewMs = new AtomicLong();

    /** The bucket's URL, or null until {@link #detectUrl} has succeeded. */
    private volatile @Nullable String knownUrl;

    /** What a status 403 without a known code means. */
    private enum Denial {
        /** The request needs a basic permission, so the credentials may have been revoked. */
        RENEWS_CREDENTIALS,
        /** Operators deny such requests on purpose. Retries would look like an outage, and stop the uploads too. */
        IS_FINAL
    }

    S3Client(S3Bucket bucket, S3Credentials.Source credentials) {
        this.bucket = bucket;
        this.credentials = credentials;
        this.knownUrl = bucket.mayBeVirtualHosted() ? null : bucket.url();
    }

    S3Response get(String key) {
        return call("read " + key, Denial.RENEWS_CREDENTIALS, s3 -> object(s3, key));
    }

    /** Object Lock demands a checksum. Many servers reject the newer {@code x-amz-checksum-*}, but none this one. */
    S3Response put(String key, byte[] content) {
        String checksum = Base64.getEncoder().encodeToString(md5(content));
        return call(
                "write " + key,
                Denial.RENEWS_CREDENTIALS,
                s3 -> object(s3, key)
                        .method(HttpMethod.PUT)
                        .header("Content-MD5", checksum)
                        .header("Content-Type", "application/octet-stream")
                        .requestBody(content));
    }

    S3Response delete(String key) {
        return call("delete " + key, Denial.IS_FINAL, s3 -> object(s3, key).method(HttpMethod.DELETE));
    }

    /** Sends a {@code ListObjectsV2} with further parameters. */
    S3Response list(String prefix, Map<String, String> parameters) {
        return call("list " + prefix, Denial.RENEWS_CREDENTIALS, s3 -> {
            Request request = listing(s3, url(), prefix);
            parameters.forEach(request::query);
            return request;
        });
    }

    /** Reads a part of the bucket's configuration, such as {@code lifecycle}. */
    S3Response configuration(String name) {
        return call("read ?" + name, Denial.IS_FINAL, s3 -> s3.url(url()).query(name, ""));
    }

    private Request listing(Client s3, String url, String prefix) {
        return s3.url(url).query("list-type", "2").query("prefix", bucket.prefix() + prefix);
    }

    private Request object(Client s3, String key) {
        return s3.url(url() + bucket.prefix() + key);
    }

    private String url() {
        String url = knownUrl;
        if (url == null) {
            url = detectUrl();
            knownUrl = url;
        }
        return url;
    }

    /**
     * Chooses between the virtual-hosted and the path-style URL, by which of them lists objects. A write to the wrong
     * one could succeed, under another key or in another bucket.
     */
    private String detectUrl() {
        List<String> reasons = new ArrayList<>();
        boolean isRetryable = false;
        for (String url : List.of(bucket.url(), bucket.url() + bucket.name() + "/")) {
            try {
                S3Response response = call(
                        "list " + url,
                        Denial.RENEWS_CREDENTIALS,
                        s3 -> listing(s3, url, "").query("max-keys", "1"));
                if (response.isOk() && response.xml("ListBucketResult") != null) {
                    return url;
                }
                reasons.add(
                        describe("list " + url, response.isOk() ? "the response is no listing" : response.reason()));
            } catch (TransientFailure e) {
                reasons.add(String.valueOf(e.getMessage()));
                isRetryable = true;
            }
        }
        String message = String.join("; ", reasons);
        throw isRetryable ? new TransientFailure(message, null) : new IbidException(ErrorCode.STORE_BACKEND, message);
    }

    private S3Response call(String operation, Denial denial, Function<Client, Request> request) {
        S3Credentials keys = credentials.get();
        long usedSkewMs = skewMs.get();
        S3Response response = exchange(operation, request.apply(signer(keys, usedSkewMs)));
        if (response.errorCode().equals("RequestTimeTooSkewed") && correctSkew(response, usedSkewMs)) {
            response = exchange(operation, request.apply(signer(keys, skewMs.get())));
        }
        int status = response.status();
        String code = response.errorCode();
        if (status == 429 || THROTTLED.contains(code)) {
            throw new TransientFailure.Throttled(describe(operation, response.reason()));
        }
        boolean mayBeOutdated =
                OUTDATED_CREDENTIALS.contains(code) || (status == 403 && denial == Denial.RENEWS_CREDENTIALS);
        if (TRANSIENT_STATUSES.contains(status)
                || code.equals("RequestTimeout")
                || (mayBeOutdated && credentials.onRejected(keys))) {
            throw new TransientFailure(describe(operation, response.reason()), null);
        }
        return response;
    }

    /** Adopts the server's time for signatures, and returns whether that is another time than the request had. */
    private boolean correctSkew(S3Response response, long usedSkewMs) {
        long measuredMs;
        try {
            ZonedDateTime date = ZonedDateTime.parse(response.header("Date"), DateTimeFormatter.RFC_1123_DATE_TIME);
            measuredMs = date.toInstant().toEpochMilli() - System.currentTimeMillis();
        } catch (DateTimeParseException noDate) {
            return false;
        }
        if (Math.abs(measuredMs - usedSkewMs) < MIN_SKEW_CHANGE_MS) {
            return false;
        }
        if (skewMs.compareAndSet(usedSkewMs, measuredMs) && Math.abs(measuredMs) >= MIN_SKEW_CHANGE_MS) {
            LOG.warn(
                    "This machine's clock is {} s {} that of the object store {}. Requests now use the store's time;"
                            + " correct the clock",
                    Math.abs(measuredMs) / 1000,
                    measuredMs > 0 ? "behind" : "ahead of",
                    bucket);
        }
        return true;
    }

    private Client signer(S3Credentials keys, long clockOffsetMs) {
        return Client.s3()
                .region(bucket.region())
                .credentials(
                        keys.sessionToken() == null
                                ? Credentials.of(keys.accessKey(), keys.secretKey())
                                : Credentials.of(keys.accessKey(), keys.secretKey(), keys.sessionToken()))
                .clock(() -> System.currentTimeMillis() + clockOffsetMs)
                .httpClient((url, method, headers, body, connectMs, readMs) -> send(url, method, headers, body))
                .retryMaxAttempts(1)
                .build();
    }

    private S3Response exchange(String operation, Request request) {
        try {
            return new S3Response(request.response());
        } catch (RuntimeException e) {
            // The library wraps the failure.
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new TransientFailure(describe(operation, String.valueOf(cause.getMessage())), e);
        }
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
        HttpClient client = http.current();
        try {
            HttpResponse<byte[]> response = client.send(request.build(), BodyHandlers.ofByteArray());
            InputStream content = new ByteArrayInputStream(response.body());
            return new ResponseInputStream(
                    content, response.statusCode(), response.headers().map(), content);
        } catch (IOException e) {
            http.onNoResponse(client);
            throw new IOException(e instanceof ConnectException ? "cannot connect" : e.toString(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static byte[] md5(byte[] content) {
        try {
            return MessageDigest.getInstance("MD5").digest(content);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no MD5", e);
        }
    }

    /** Returns the error of a request that a retry would not help. */
    IbidException rejection(String operation, String reason) {
        return new IbidException(ErrorCode.STORE_BACKEND, describe(operation, reason));
    }

    private String describe(String operation, String reason) {
        return "cannot " + operation + " in the object store " + bucket + ": " + reason;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
