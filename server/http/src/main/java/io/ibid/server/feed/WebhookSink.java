package io.ibid.server.feed;

import static io.ibid.core.threshold.StoreThreshold.FEED_WEBHOOK_TIMEOUT_MS;

import io.ibid.core.store.image.FeedEvent;
import io.ibid.server.auth.ProviderClient;
import io.ibid.server.auth.WebhookSigner;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/** Posts each event in a signed request. Follows no redirects, and never quotes the URL or a response. */
final class WebhookSink implements Sink {
    /**
     * How often a request is repeated immediately if its connection closes without a response. The JDK's client reuses
     * connections that the webhook is about to close, as an HTTP/1.0 server does with every connection, and the client
     * does not repeat a POST itself.
     */
    private static final int CONNECTION_RETRIES = 3;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI url;
    private final WebhookSigner signer;
    private final int concurrency;
    private final FeedSource source;

    WebhookSink(URI url, WebhookSigner signer, int concurrency, FeedSource source) {
        this.url = url;
        this.signer = signer;
        this.concurrency = concurrency;
        this.source = source;
    }

    @Override
    public int send(List<FeedEvent> events) throws SinkException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FEED_WEBHOOK_TIMEOUT_MS.startTimer());
        List<CompletableFuture<HttpResponse<Void>>> responses = new ArrayList<>();
        int confirmed = 0;
        try {
            for (FeedEvent event : independentPrefix(events)) {
                responses.add(post(event));
            }
            for (; confirmed < responses.size(); confirmed++) {
                requireSuccess(responses.get(confirmed), deadlineNs);
            }
        } catch (SinkException e) {
            if (confirmed == 0) { // else the next call begins with the failed event
                throw e;
            }
        } finally {
            responses.forEach(response -> response.cancel(true));
        }
        return confirmed;
    }

    /** Returns the leading events that may be sent concurrently, because they concern different documents. */
    private List<FeedEvent> independentPrefix(List<FeedEvent> events) {
        if (events.getFirst().isRequeryRequired()) {
            return events.subList(0, 1);
        }
        Set<ByteBuffer> documents = new HashSet<>();
        return events.stream()
                .limit(concurrency)
                .takeWhile(event -> !event.isRequeryRequired() && documents.add(ByteBuffer.wrap(event.key())))
                .toList();
    }

    /** Posts one event. Cancelling the result aborts the request and its retries. */
    private CompletableFuture<HttpResponse<Void>> post(FeedEvent event) {
        CompletableFuture<HttpResponse<Void>> result = new CompletableFuture<>();
        attempt(request(event), CONNECTION_RETRIES, result);
        return result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the outcome goes to the result
    private void attempt(HttpRequest request, int retries, CompletableFuture<HttpResponse<Void>> result) {
        CompletableFuture<HttpResponse<Void>> sent = http.sendAsync(request, HttpResponse.BodyHandlers.discarding());
        result.whenComplete((response, failure) -> sent.cancel(true));
        sent.whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
            } else if (retries > 0 && !result.isDone() && hasLostConnection(failure)) {
                attempt(request, retries - 1, result);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private static boolean hasLostConnection(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof IOException && !(cause instanceof ConnectException || cause instanceof SSLException);
    }

    private HttpRequest request(FeedEvent event) {
        return ProviderClient.newRequest(url)
                .header("Content-Type", "application/json")
                .header(FeedSource.SERVER_HEADER, source.server())
                .header(FeedSource.FEED_HEADER, source.feed())
                .header(
                        WebhookSigner.HEADER,
                        signer.sign(Instant.now(), new String(event.json(), StandardCharsets.UTF_8)))
                .POST(HttpRequest.BodyPublishers.ofByteArray(event.json()))
                .build();
    }

    /**
     * Waits for a 2xx response. The deadline covers the response's body too, which {@link HttpRequest#timeout} would
     * not.
     */
    private static void requireSuccess(CompletableFuture<HttpResponse<Void>> response, long deadlineNs)
            throws SinkException, InterruptedException {
        int status;
        try {
            status = response.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .statusCode();
        } catch (TimeoutException e) {
            FEED_WEBHOOK_TIMEOUT_MS.expired();
            throw new SinkException("the webhook did not respond within " + FEED_WEBHOOK_TIMEOUT_MS.value() + " ms");
        } catch (ExecutionException e) {
            throw new SinkException("the webhook " + ProviderClient.describe(e));
        }
        if (status / 100 != 2) {
            throw new SinkException(
                    "the webhook responded with HTTP status " + status
                            + (status / 100 == 3 ? ", and redirects are not followed" : ""),
                    status == 400 || status == 413 || status == 422);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
