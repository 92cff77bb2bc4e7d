package io.ibid.runtime.login;

import static io.ibid.core.threshold.TransportThreshold.HANDSHAKE_EXTENSION_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;

import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.ServerAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One run of the {@link LoginProtocol}: two HTTP requests, and then the storing of the revocations. Loop only. */
final class LoginAttempt {
    private interface Step {
        void run() throws IOException;
    }

    private interface Work<T> {
        T get() throws IOException;
    }

    private interface Continuation<T> {
        void accept(T result) throws IOException;
    }

    private final LoginContext context;
    private final ServerAddress server;
    private final LoginProof proof;
    private final @Nullable Predicate<PeerKey> isObeyed;
    private final Consumer<LoginOutcome> done;
    private final LoginHttp.Connection connection;
    private Timers.Timer timeout = () -> {};
    private boolean hasEnded;

    /**
     * @param isObeyed whether the revocations of an authority bind this device; null if those of this server never do
     * @param done is called once, and not from within {@link #start}
     */
    LoginAttempt(
            LoginContext context,
            ServerAddress server,
            LoginProof proof,
            @Nullable Predicate<PeerKey> isObeyed,
            Consumer<LoginOutcome> done) {
        this.context = context;
        this.server = server;
        this.proof = proof;
        this.isObeyed = isObeyed;
        this.done = done;
        this.connection = context.host().http().open(server);
    }

    void start() {
        post(() -> send(LoginProtocol.CHALLENGE_PATH, null, this::onChallenge));
    }

    private void onChallenge(Value.Struct challenge) {
        String digest = isObeyed == null ? null : context.target().revocationsDigest();
        StoreId store = context.target().storeId();
        offload(
                () -> context.protocol().request(challenge, proof, store, digest),
                json -> send(LoginProtocol.LOGIN_PATH, json, this::onAccepted));
    }

    private void onAccepted(Value.Struct response) {
        connection.close();
        offload(() -> context.protocol().read(response, proof), login -> storeRevocations(login, response));
    }

    /** The revocations must be in effect before the certificate lets other peers connect. */
    private void storeRevocations(ServerLogin login, Value.Struct response) throws IOException {
        LoginCredential certified = login.certified();
        boolean applies = isObeyed != null && certified != null && isObeyed.test(certified.authorityKey());
        List<byte[]> encodings = applies ? LoginProtocol.revocations(response) : List.of();
        if (certified == null || encodings.isEmpty()) {
            end(new LoginOutcome.Accepted(login));
            return;
        }
        after(LOGIN_RESPONSE_MS.value(), () -> {
            throw new IOException("the revocations that the login has brought were not stored within "
                    + LOGIN_RESPONSE_MS.value() + " ms; a transaction may be holding the write lock");
        });
        context.target()
                .addRevocations(
                        encodings, certified.authorityKey(), () -> post(() -> end(new LoginOutcome.Accepted(login))));
    }

    private void send(String path, @Nullable String json, Continuation<Value.Struct> next) {
        Response response = new Response(server.http(path), next);
        after(LOGIN_RESPONSE_MS.startTimer(), response::checkTime);
        connection.send(response.uri, json, response);
    }

    private <T> void offload(Work<T> work, Continuation<T> next) {
        timeout.cancel();
        List<T> result = new ArrayList<>(1);
        Runnable task = () -> {
            try {
                result.add(work.get());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
        context.host()
                .offload()
                .run(
                        task,
                        failure -> run(() -> {
                            if (failure instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
                                throw unchecked.getCause();
                            }
                            if (failure != null) {
                                throw asError(failure);
                            }
                            next.accept(result.getFirst());
                        }));
    }

    static IbidException asError(Throwable failure) {
        return failure instanceof IbidException known
                ? known
                : new IbidException(ErrorCode.AUTHENTICATION_FAILED, "the login failed: " + failure, failure);
    }

    /** Replaces the timer of the attempt. */
    private void after(long delayMs, Step step) {
        timeout.cancel();
        timeout = context.timers().after(delayMs, () -> run(step));
    }

    /** Any thread. */
    private void post(Step step) {
        context.loop().execute(() -> run(step));
    }

    private void run(Step step) {
        if (hasEnded) {
            return;
        }
        LoginOutcome.Failed outcome;
        try {
            step.run();
            return;
        } catch (IbidException failure) {
            if (hasEnded) {
                throw failure; // the callback that received the outcome has thrown this failure
            }
            outcome = LoginOutcome.Failed.of(failure);
        } catch (IOException failure) {
            ConnectionFailure cause = failure instanceof ConnectionException known
                    ? known.failure()
                    : new ConnectionFailure(ConnectionFailure.Kind.OTHER, String.valueOf(failure.getMessage()));
            outcome = LoginOutcome.Failed.ofConnection(server, cause, failure);
        }
        end(outcome);
    }

    /** Ends the attempt with this outcome, unless it has ended. */
    void end(LoginOutcome outcome) {
        if (!hasEnded) {
            hasEnded = true;
            timeout.cancel();
            connection.close();
            done.accept(outcome);
        }
    }

    /** Collects one response on the host's thread, and hands it to the loop when it is complete. */
    private final class Response implements LoginHttp.Listener {
        private final Clock clock = context.clock();
        private final URI uri;
        private final Continuation<Value.Struct> next;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private final long startMs = clock.monotonicMs();
        private volatile long lastByteMs = startMs;
        private volatile long bytes;

        Response(URI uri, Continuation<Value.Struct> next) {
            this.uri = uri;
            this.next = next;
        }

        /** Bytes that arrive extend the time limit, but no silence may exceed it. */
        void checkTime() throws IOException {
            long deadlineMs = LOGIN_RESPONSE_MS.value()
                    + Math.min(lastByteMs, startMs + HANDSHAKE_EXTENSION_MS.cap(Inflow.transferMs(bytes)));
            long leftMs = deadlineMs - clock.monotonicMs();
            if (leftMs <= 0) {
                LOGIN_RESPONSE_MS.expired();
                throw context.protocol().onTimeout();
            }
            after(leftMs, this::checkTime);
        }

        @Override
        public void onBytes(byte[] piece) {
            long before = bytes;
            bytes = before + piece.length;
            lastByteMs = clock.monotonicMs();
            if (!LOGIN_RESPONSE_BYTES.isExceededBy(before + piece.length)) {
                body.write(piece, 0, piece.length);
            } else if (before == body.size()) {
                post(() -> {
                    throw new IOException(
                            "the response to the login is longer than " + LOGIN_RESPONSE_BYTES.value() + " bytes");
                });
            }
        }

        @Override
        public void onComplete(int status) {
            post(() -> next.accept(LoginProtocol.parse(uri, status, body.toByteArray())));
        }

        @Override
        public void onFailure(ConnectionFailure failure) {
            post(() -> {
                throw new ConnectionException(failure);
            });
        }

        @Override
        public void onForbidden(IbidException reason) {
            post(() -> {
                throw reason;
            });
        }
    }
}
