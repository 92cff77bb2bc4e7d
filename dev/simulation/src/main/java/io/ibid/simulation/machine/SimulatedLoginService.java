package io.ibid.simulation.machine;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginCredential;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.login.Logins;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Responds to a device's login requests after a delay, and drops some. The token of a login is its encoded grant.
 *
 * @param issuer calls back with the login for a request, or with null if the service is unavailable
 */
public record SimulatedLoginService(
        Timers timers, SplittableRandom random, BiConsumer<Value.Struct, Consumer<@Nullable IssuedLogin>> issuer)
        implements LoginHttp {
    private static final int DELAY_MS_MAX = 30;
    private static final int REQUESTS_PER_FAILURE = 12;

    /**
     * @param hasSets whether the grant holds the values of sets, which its certificate says even if the device follows none
     * @param sets null if the device is to know only its grant
     */
    public record IssuedLogin(
            Grant grant, boolean hasSets, @Nullable LoginSets sets) {}

    /** A grant that the {@link SimulatedAuthority} has issued. */
    private record Credential(PeerKey device, Grant grant, boolean hasSets) implements LoginCredential {
        @Override
        public WritePermit permit() {
            return SimulatedAuthority.permitOf(device, grant, hasSets);
        }

        @Override
        public @Nullable LoginCredential successor() {
            return null;
        }

        @Override
        public @Nullable Attestation attestation() {
            return null;
        }

        @Override
        public PeerKey authorityKey() {
            return SimulatedAuthority.KEY;
        }

        @Override
        public Value.Struct.Builder addTo(Value.Struct.Builder fields) {
            return fields.put("grant", Value.of(encode(grant))).put("hasSets", Value.of(hasSets));
        }
    }

    /** Creates a service whose issuer decides at once. */
    public SimulatedLoginService(
            Timers timers, SplittableRandom random, Function<Value.Struct, @Nullable IssuedLogin> issuer) {
        this(timers, random, (request, done) -> done.accept(issuer.apply(request)));
    }

    public LoginHost host(String peerKey, LoginStore file, Offload offload) {
        return new LoginHost(
                peerKey,
                challenge -> challenge,
                fields -> readCredential(peerKey, fields),
                file,
                this,
                offload,
                /* secretIterations= */ 1);
    }

    static Logins.Secret secretFor(Grant grant) {
        return new Logins.Secret("shop", encode(grant));
    }

    private static LoginCredential readCredential(String peerKey, Value.Struct fields) {
        return new Credential(
                PeerKey.parse(peerKey),
                decode(fields.get("grant")),
                fields.get("hasSets").equals(Value.TRUE));
    }

    static String encode(Grant grant) {
        return Base64.getEncoder().encodeToString(grant.encode());
    }

    public static Grant decode(Value base64) {
        return DecodedGrants.of(Base64.getDecoder().decode(((Value.Text) base64).value()));
    }

    @Override
    public Connection open(ServerAddress server) {
        return new Connection() {
            private Timers.Timer pending = () -> {};
            private boolean isClosed;

            @Override
            public void send(URI uri, @Nullable String json, Listener listener) {
                pending = timers.after(
                        random.nextInt(DELAY_MS_MAX),
                        () -> handle(json, response -> {
                            if (!isClosed) {
                                respond(response, listener);
                            }
                        }));
            }

            @Override
            public void close() {
                isClosed = true;
                pending.cancel();
            }
        };
    }

    private static void respond(Value.@Nullable Struct response, Listener listener) {
        if (response == null) {
            listener.onFailure(new ConnectionFailure(ConnectionFailure.Kind.CLOSED, "the connection was reset"));
            return;
        }
        listener.onBytes(Json.write(response).getBytes(StandardCharsets.UTF_8));
        listener.onComplete(200);
    }

    private void handle(@Nullable String json, Consumer<Value.@Nullable Struct> done) {
        if (random.nextInt(REQUESTS_PER_FAILURE) == 0) {
            done.accept(null);
        } else if (json == null) {
            done.accept(Value.Struct.EMPTY.with("challenge", Value.of("challenge")));
        } else {
            issuer.accept(
                    (Value.Struct) Json.parse(json), login -> done.accept(login == null ? null : acceptance(login)));
        }
    }

    private static Value.Struct acceptance(IssuedLogin login) {
        Value.Struct response = acceptance(login.grant()).with("hasSets", Value.of(login.hasSets()));
        return login.sets() == null
                ? response
                : response.with("sets", login.sets().toValue());
    }

    private static Value.Struct acceptance(Grant grant) {
        Value token = Value.of(encode(grant));
        return Value.Struct.builder()
                .put("expirationSeconds", Value.of((grant.expiresAtMs() - grant.issuedAtMs()) / 1_000 + 1))
                .put("grant", token)
                .put("jwt", token)
                .put("userID", Value.of(grant.userId()))
                .build();
    }

    @Override
    public void setRoutingHint(long hint) {
        throw new AssertionError("the simulator has no load balancer");
    }
}
