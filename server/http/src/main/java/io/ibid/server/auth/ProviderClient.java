package io.ibid.server.auth;

import static io.ibid.core.threshold.TransportThreshold.PROVIDER_REQUESTS;
import static io.ibid.core.threshold.TransportThreshold.PROVIDER_RESPONSE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.PROVIDER_TIMEOUT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.server.http.RenewedHttpClient;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to one provider, with bounds on their time, their number and the size of the response. Follows no
 * redirects. Errors never quote the response, which may echo a token. Thread-safe; blocks.
 */
public final class ProviderClient {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

    /** One client for all providers, because each client has a thread. */
    private static final RenewedHttpClient HTTP =
            new RenewedHttpClient(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1));

    private final String subject;
    private final Duration timeout;
    private final Semaphore slots = new Semaphore(PROVIDER_REQUESTS.intValue(), true);

    /**
     * A provider's response.
     *
     * @param json null if the body is not a JSON object
     */
    record Response(int status, Value.@Nullable Struct json) {}

    /**
     * Creates the client of one provider.
     *
     * @param subject names the provider at the start of an error message
     */
    ProviderClient(String subject, Duration timeout) {
        this.subject = subject;
        this.timeout = timeout;
    }

    /** Parses a provider's URL. The error does not quote it, since it may contain a secret. */
    public static URI parseUrl(String subject, String text) {
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            throw new IbidException(ErrorCode.VALIDATION, "the URL of " + subject + " is invalid: " + e.getReason());
        }
        if (url.getHost() == null || !("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "the URL of " + subject + " must start with https:// or http:// and a host");
        }
        if (url.getPort() > 0xffff) {
            throw new IbidException(ErrorCode.VALIDATION, "the URL of " + subject + " has a port above 65535");
        }
        if (url.getRawUserInfo() != null) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "the URL of " + subject + " must not contain a user name or password");
        }
        return url;
    }

    /** Returns whether requests to this URL are encrypted or stay on this machine. */
    static boolean isConfidential(URI url) {
        return url.getScheme().equals("https")
                || LOOPBACK.matcher(url.getHost()).matches();
    }

    /** Returns the URL without its path and query, in which some services expect a secret. */
    static String origin(URI url) {
        return url.getScheme() + "://" + url.getRawAuthority();
    }

    /** Begins a request to a service. If the request goes through a forward proxy, it carries the proxy's password. */
    public static HttpRequest.Builder newRequest(URI url) {
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        ForwardProxy.authorize(url, request::header);
        return request;
    }

    Response send(HttpRequest request) throws LoginException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            PROVIDER_REQUESTS.observe(slots.availablePermits() == 0);
            if (!slots.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            try {
                Response response = exchangeWithRetry(request, deadline);
                PROVIDER_TIMEOUT_MS.observe(false);
                return response;
            } finally {
                slots.release();
            }
        } catch (TimeoutException e) {
            PROVIDER_TIMEOUT_MS.expired();
            throw failure("did not respond within " + timeout.toMillis() + " ms");
        } catch (ExecutionException e) {
            throw failure(describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw LoginException.unavailable("the server is stopping");
        }
    }

    /** Returns the JSON object of a successful response, and throws for any other response. */
    Value.Struct requireJson(Response response) throws LoginException {
        if (response.status() / 100 != 2) {
            throw failure("responded with HTTP status " + response.status()
                    + (response.status() / 100 == 3 ? ", and redirects are not followed" : ""));
        }
        Value.Struct json = response.json();
        if (json == null) {
            throw failure("responded with a body that is not a JSON object");
        }
        return json;
    }

    /**
     * Returns a temporary failure of the provider.
     *
     * @param predicate completes a sentence whose subject is the provider
     */
    LoginException failure(String predicate) {
        return LoginException.unavailable(subject + " " + predicate);
    }

    /**
     * Retries once when no response began: the provider may have closed a pooled connection just as the request was
     * sent.
     */
    private Response exchangeWithRetry(HttpRequest request, long deadline)
            throws ExecutionException, InterruptedException, TimeoutException {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        try {
            return exchange(request, deadline, status);
        } catch (ExecutionException e) {
            if (status.isDone()) {
                throw e;
            }
            return exchange(request, deadline, status);
        }
    }

    /** Sends one request. The deadline covers the response's body too, which {@link HttpRequest#timeout} would not. */
    private Response exchange(HttpRequest request, long deadline, CompletableFuture<Integer> status)
            throws ExecutionException, InterruptedException, TimeoutException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        HttpClient client = HTTP.current();
        CompletableFuture<HttpResponse<Void>> exchange = client.sendAsync(request, head -> {
            status.complete(head.statusCode());
            return HttpResponse.BodySubscribers.ofByteArrayConsumer(
                    piece -> piece.ifPresent(bytes -> append(body, bytes)));
        });
        try {
            exchange.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } finally {
            exchange.cancel(true);
            if (!status.isDone()) {
                HTTP.onNoResponse(client);
            }
        }
        ParseBudget budget = ParseBudget.upTo("the response", 16 * PROVIDER_RESPONSE_BYTES.value());
        try {
            return new Response(
                    status.get(), Json.parse(body.toByteArray(), budget) instanceof Value.Struct json ? json : null);
        } catch (ParseLimitException e) {
            throw new ExecutionException(e);
        } catch (MalformedException notJson) {
            return new Response(status.get(), null);
        }
    }

    private static void append(ByteArrayOutputStream body, byte[] bytes) {
        if (PROVIDER_RESPONSE_BYTES.isExceededBy((long) body.size() + bytes.length)) {
            throw new ResponseTooLargeException();
        }
        body.writeBytes(bytes);
    }

    /**
     * Describes a failed request without quoting its URL. The result completes a sentence whose subject is the service.
     */
    public static String describe(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ResponseTooLargeException) {
                return "responded with more than " + PROVIDER_RESPONSE_BYTES.value() + " bytes";
            }
            if (cause instanceof ParseLimitException) {
                return "responded with too much: " + cause.getMessage();
            }
            if (cause instanceof SSLException) {
                return "cannot be reached: the TLS handshake failed, or its certificate is not trusted";
            }
            if (cause instanceof ConnectException) {
                return "cannot be reached: its host is unknown, or refused the connection";
            }
        }
        return "closed the connection without a complete HTTP response";
    }

    private static final class ResponseTooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
