package io.ibid.web.sync;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RESPONSE_MS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Timers.Timer;
import io.ibid.core.error.IbidException;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.Login;
import io.ibid.peer.transport.login.LoginProtocol;
import io.ibid.peer.transport.stream.InflowMeter;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginCredential;
import io.ibid.runtime.login.LoginRejectedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of the {@link LoginProtocol}: two requests, then the storing of the revocations. */
final class LoginAttempt {
    sealed interface Outcome {}

    record Accepted(Login login) implements Outcome {}

    /**
     * @param cause for the dialer
     * @param error for the application
     */
    record Failed(ConnectionFailure cause, IbidException error) implements Outcome {
        static Failed of(IbidException error) {
            return new Failed(
                    error instanceof LoginRejectedException rejected
                            ? rejected.failure()
                            : new ConnectionFailure(Kind.OTHER, String.valueOf(error.getMessage())),
                    error);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private interface BodyHandler {
        void accept(Value.Struct body) throws IOException;
    }

    private final ServerClient client;
    private final ServerAddress server;
    private final @Nullable Revocations revocations;
    private final Consumer<Outcome> done;
    private Network.Request request = () -> {};
    private Timer timeout = () -> {};
    private boolean hasEnded;

    /** @param revocations null if this server's revocations do not bind the device */
    LoginAttempt(ServerClient client, ServerAddress server, @Nullable Revocations revocations, Consumer<Outcome> done) {
        this.client = client;
        this.server = server;
        this.revocations = revocations;
        this.done = done;
    }

    void start(String provider, String token) {
        post(() -> {
            if (!ServerClient.isSafe(server)) {
                throw server.tlsRequired();
            }
            send(LoginProtocol.CHALLENGE_PATH, null, first -> answer(first, provider, token));
        });
    }

    private void answer(Value.Struct first, String provider, String token) throws IOException {
        String json =
                client.protocol.request(first, provider, token, revocations == null ? null : revocations.digestText());
        send(
                LoginProtocol.LOGIN_PATH,
                json,
                response -> accept(client.protocol.read(response, provider, token), response));
    }

    private void accept(Login login, Value.Struct response) throws IOException {
        LoginCredential certified = login.certified();
        if (revocations == null || certified == null) {
            end(new Accepted(login));
            return;
        }
        failAfter(LOGIN_RESPONSE_MS.value(), () -> {
            throw LoginProtocol.revocationsNotStored(null);
        });
        revocations.addFromLogin(
                LoginProtocol.revocations(response),
                certified.authorityKey(),
                () -> post(() -> end(new Accepted(login))));
    }

    private void send(String path, @Nullable String json, BodyHandler handler) throws IOException {
        Response response = new Response(server.http(path), handler);
        request = client.network.request(client.urlOf(response.uri), json, response);
        response.checkTime();
    }

    private void failAfter(long delayMs, Step check) {
        timeout.cancel();
        timeout = client.loop.after(delayMs, () -> run(check));
    }

    private void post(Step step) {
        client.loop.execute(() -> run(step));
    }

    private void run(Step step) {
        if (hasEnded) {
            return;
        }
        try {
            step.run();
        } catch (IbidException refused) {
            end(Failed.of(refused));
        } catch (IOException failed) {
            Kind kind = failed instanceof ConnectionException known
                    ? known.failure().kind()
                    : Kind.OTHER;
            end(new Failed(
                    new ConnectionFailure(kind, String.valueOf(failed.getMessage())),
                    LoginProtocol.unreachable(server, failed)));
        }
    }

    private void end(Outcome outcome) {
        hasEnded = true;
        timeout.cancel();
        request.close();
        client.loop.execute(() -> done.accept(outcome));
    }

    private final class Response implements Network.ResponseListener {
        private final URI uri;
        private final BodyHandler handler;
        private final InflowMeter meter = new InflowMeter();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();

        Response(URI uri, BodyHandler handler) {
            this.uri = uri;
            this.handler = handler;
        }

        void checkTime() throws IOException {
            long leftMs = LOGIN_RESPONSE_MS.value() - meter.spentMs();
            if (leftMs <= 0) {
                throw client.protocol.onTimeout();
            }
            failAfter(leftMs, this::checkTime);
        }

        @Override
        public void onBytes(byte[] piece) {
            post(() -> {
                LoginProtocol.checkLength((long) body.size() + piece.length);
                meter.count(piece.length);
                body.write(piece, 0, piece.length);
            });
        }

        @Override
        public void onComplete(int status) {
            post(() -> handler.accept(LoginProtocol.parse(uri, status, body.toByteArray())));
        }

        @Override
        public void onFailure(ConnectionFailure failure) {
            post(() -> {
                throw new ConnectionException(failure);
            });
        }
    }
}
