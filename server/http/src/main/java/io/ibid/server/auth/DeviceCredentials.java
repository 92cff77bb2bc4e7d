package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.LOGIN_LIFE_MS;
import static io.ibid.server.threshold.ServerThreshold.LOGIN_REQUEST_BYTES;

import io.helidon.http.Headers;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.database.Database;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.CredentialRejectedException;
import io.ibid.core.env.LoginHeldException;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.platform.Hex;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.login.Logins;
import io.ibid.server.auth.DeviceTokens.LoginToken;
import io.ibid.server.auth.KnownLogin.Origin;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues, verifies and revokes the credentials of one database's devices: a token for this server, and a certificate
 * for other peers. A peer that accepts WebSockets but is not a server issues only tokens, which give no access to its
 * HTTP API. Thread-safe.
 */
public final class DeviceCredentials {
    private static final Logger log = LoggerFactory.getLogger(DeviceCredentials.class);

    /** A namespace of the local state. */
    static final String NAMESPACE = "logins";

    /** The entry with the fingerprint under which development certificates were issued; absent if none is in use. */
    private static final String DEVELOPMENT_ENTRY = "development";

    /** Present if some of those certificates are of the {@link NamedUserProvider}, whose name a webhook may have too. */
    private static final String NAMED_USERS_ENTRY = "development users";

    private final OpenDatabase database;
    private final KnownLogins known;
    private final InstantSource clock;
    private final DeviceTokens tokens;
    private final Memberships memberships;
    private final RestoreHold hold;
    /** Null unless the database is a server. */
    private final @Nullable KeyRotation rotation;

    /**
     * Keeps a development login from completing between a change of the providers and the revocation that follows it.
     */
    private final ReentrantLock providersLock = new ReentrantLock();

    private volatile Configuration configuration;

    /**
     * The providers that are in effect.
     *
     * @param developmentFingerprint see {@link DevelopmentLogins#fingerprint}
     */
    private record Configuration(
            IdentityProviders providers, String developmentFingerprint, ProviderFailures failures) {
        static Configuration of(IdentityProviders providers, OpenDatabase database, InstantSource clock) {
            byte[] secret = database.deviceKeys().getPrivate().getEncoded();
            return new Configuration(
                    providers, providers.development().fingerprint(secret), new ProviderFailures(clock));
        }
    }

    /**
     * Sets whether the database's peer port requires credentials, and revokes the development logins of an earlier
     * configuration.
     *
     */
    public DeviceCredentials(OpenDatabase database, IdentityProviders providers, InstantSource clock) {
        this.database = database;
        this.known = new KnownLogins(database);
        this.clock = clock;

        this.tokens = new DeviceTokens(database.databaseId(), database.deviceKeys());
        this.memberships = new Memberships(database, clock);
        this.hold = new RestoreHold(database);
        this.configuration = Configuration.of(providers, database, clock);
        this.rotation =
                database.options().server() ? new KeyRotation(database, tokens, providers.requiresCredentials()) : null;
        database.loop().execute(() -> database.engine().database().sync().setMemberships(new SharedSets()));
        if (rotation != null) {
            database.sync().demandToken(providers.development().token());
            PermissionsDiagnosis permissions =
                    new PermissionsDiagnosis(database, known, memberships, hold, token -> whyEnded(token) == null);
            database.engine()
                    .diagnosis()
                    .addServerCheck(() -> Stream.concat(
                                    configuration.failures().findings().stream(), permissions.findings().stream())
                            .toList());
            revokeOutdatedDevelopmentLogins();
        }
    }

    /** Switches to other providers, with the same effects as the constructor. Only a server may call this. */
    public void useProviders(IdentityProviders providers) {
        providersLock.lock();
        try {
            configuration = Configuration.of(providers, database, clock);
            Objects.requireNonNull(rotation).setRequiresCredentials(providers.requiresCredentials());
            database.sync().demandToken(providers.development().token());
            revokeOutdatedDevelopmentLogins();
        } finally {
            providersLock.unlock();
        }
    }

    /** Records that a development certificate is in use, so that the next change of its configuration revokes it. */
    private void recordDevelopmentLogin(String fingerprint, String provider) throws LoginException {
        providersLock.lock();
        try {
            if (!fingerprint.equals(configuration.developmentFingerprint())) {
                throw LoginException.unavailable("the configuration of development logins has just changed");
            }
            if (database.localState().get(NAMESPACE, DEVELOPMENT_ENTRY) == null) {
                database.localState().put(NAMESPACE, DEVELOPMENT_ENTRY, Value.of(fingerprint));
            }
            if (provider.equals(NamedUserProvider.NAME)
                    && database.localState().get(NAMESPACE, NAMED_USERS_ENTRY) == null) {
                database.localState().put(NAMESPACE, NAMED_USERS_ENTRY, Value.TRUE);
            }
        } finally {
            providersLock.unlock();
        }
    }

    /**
     * Keeps the fingerprint out of a backup, whose reader could test guesses of the development token against it. The
     * restored server then revokes the development logins, as after a change of that token.
     */
    public static void withholdDevelopmentToken(StoreCheckpoint backup) {
        Value fingerprint = backup.localState(NAMESPACE).get(DEVELOPMENT_ENTRY);
        if (fingerprint != null && !fingerprint.equals(Value.of(DevelopmentLogins.ANY_TOKEN))) {
            SortedMap<String, Value> entries = backup.localState(NAMESPACE);
            entries.put(DEVELOPMENT_ENTRY, Value.of("withheld"));
            backup.replaceLocalState(NAMESPACE, entries);
        }
    }

    /**
     * Revokes the development logins if their configuration has changed. Other peers cannot know this server's
     * configuration, so only a revocation ends a development certificate.
     */
    private void revokeOutdatedDevelopmentLogins() {
        Value issuedUnder = database.localState().get(NAMESPACE, DEVELOPMENT_ENTRY);
        if (issuedUnder != null && !issuedUnder.equals(Value.of(configuration.developmentFingerprint()))) {
            String reason = "the configuration of development logins has changed";
            revoke("userID = '" + DevelopmentLogins.USER_ID + "'", Value.Struct.EMPTY, reason);
            if (database.localState().get(NAMESPACE, NAMED_USERS_ENTRY) != null) {
                revoke("provider = '" + NamedUserProvider.NAME + "'", Value.Struct.EMPTY, reason);
                database.localState().remove(NAMESPACE, NAMED_USERS_ENTRY);
            }
            database.localState().remove(NAMESPACE, DEVELOPMENT_ENTRY);
            log.info("revoked the development logins of database {}: {}", database.databaseId(), reason);
        }
    }

    /**
     * What a device requests with its login, beside the credentials.
     *
     * @param digest the digest of the revocations that the device has; empty if it sent none
     * @param bytesMax bounds the revocations
     * @param followsSets false for a regional server, which has only the values that its credential holds
     * @param store null if the device has not named it
     */
    record Wanted(
            String digest,
            long bytesMax,
            boolean followsSets,
            @Nullable StoreId store) {
        /** This size fits the largest revocation, and takes only seconds on a slow link. */
        private static final long DEFAULT_BYTES = 8 << 10;

        static Wanted of(Value.Struct login) {
            return new Wanted(
                    login.get("revocationsDigest") instanceof Value.Text(String digest) ? digest : "",
                    login.get("revocationsBytes") instanceof Value.Int(long bytes) ? bytes : DEFAULT_BYTES,
                    login.get("followsSets").equals(Value.TRUE),
                    login.get("storeId") instanceof Value.Text(String hex) && hex.matches("[0-9a-f]{32}")
                            ? StoreId.of(Hex.parse(hex))
                            : null);
        }
    }

    /** Asks the provider, and returns the response to the login. */
    Value.Struct logIn(PeerKey device, String provider, String token, Wanted wanted, Headers request)
            throws LoginException {
        String rejection = database.sync().whyLoginsAreRefused();
        if (rejection != null) {
            throw LoginException.rejected(rejection);
        }
        // Read the time first, so that a revocation that is created while the provider decides covers this login.
        long issuedAtMs = clock.millis();
        Configuration used = configuration;
        Identity identity = authenticate(used, device, provider, token, request);
        long expiresAtMs = clock.millis() + identity.lifetime().toMillis();
        boolean isDevelopment = used.providers().usesDevelopmentToken(provider);
        Grant grant = identity.grant(issuedAtMs, expiresAtMs)
                .withProvider(provider.equals(Logins.DEVELOPMENT) ? "" : provider);
        rejectIfRevoked(
                device,
                identity.grant(identity.authenticatedAtMs(issuedAtMs), expiresAtMs)
                        .withProvider(grant.provider()));
        LoginToken unsigned =
                new LoginToken(device.toString(), grant, isDevelopment ? used.developmentFingerprint() : null);
        int generation = rotation == null ? 0 : rotation.authorities().generation();
        Value.Struct response = issue(unsigned, identity.template(), generation, wanted)
                .put("expirationSeconds", Value.of(identity.lifetime().toSeconds()))
                .put("clientInfo", identity.clientInfo())
                .put("requiresCredentials", Value.of(used.providers().requiresCredentials()))
                .build();
        if (identity.template() != null) {
            requireExchangeable(response);
        }
        if (isDevelopment && rotation != null) {
            recordDevelopmentLogin(used.developmentFingerprint(), provider);
        }

        recordAuthor(new LoginOnDevice(
                device, wanted.store(), grant, identity.template(), /* clockAheadMs= */ 0, clock.millis()));
        known.addNew(Origin.TOKEN, unsigned.signedBy(generation, false), identity.template());
        return response;
    }

    private Identity authenticate(Configuration used, PeerKey device, String provider, String token, Headers request)
            throws LoginException {
        try {
            return used.providers().authenticate(provider, database.databaseId(), token, request, used.failures());
        } catch (LoginException e) {
            // An operator makes the provider reject a user, and then revokes that user's logins.
            throw !e.isTemporary() && isLastLoginRevoked(device) ? e.asRevoked() : e;
        }
    }

    private boolean isLastLoginRevoked(PeerKey device) {
        String peerKey = device.toString();
        return known.newestFirst().stream()
                .map(KnownLogin::token)
                .filter(token -> token.peerKey().equals(peerKey))
                .findFirst()
                .filter(token -> token.development() == null && isRevoked(token))
                .isPresent();
    }

    /** Stores who writes on the device from now on, since its changes may arrive only through neighbours. */
    private void recordAuthor(LoginOnDevice login) throws LoginException {
        if (rotation == null) {
            return;
        }
        Database core = database.engine().database();
        try {
            database.localState().awaitDurable(done -> {
                try {
                    core.sync().loginRecorder().record(login, done);
                } catch (IbidException unreadable) {
                    done.accept(unreadable);
                }
            });
        } catch (IbidException e) {
            throw LoginException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    /** The request of an exchange must hold the token, beside a challenge and its signature. */
    private static void requireExchangeable(Value.Struct response) throws LoginException {
        long bytesMax = LOGIN_REQUEST_BYTES.value() * 3 / 4;
        if (response.get("jwt") instanceof Value.Text(String token) && token.length() > bytesMax) {
            throw LoginException.unavailable("a token with these sets, rules and metadata takes " + token.length()
                    + " bytes, and at most " + bytesMax + " are allowed");
        }
    }

    /**
     * Returns the response to an exchange: the same login with its present sets. No provider is asked.
     *
     * @param device has proved that it holds its key
     */
    Value.Struct exchange(PeerKey device, String text, Wanted wanted) throws LoginException {
        LoginToken token;
        try {
            token = requireValid(tokens.verifyCached(text), device);
        } catch (IbidException invalid) {
            throw LoginException.rejected(String.valueOf(invalid.getMessage()));
        }
        if (token.sets() == null) {
            throw LoginException.rejected("the token has no sets, so it cannot be exchanged; log in again");
        }
        recordAuthor(new LoginOnDevice(
                device, wanted.store(), token.grant(), token.template(), /* clockAheadMs= */ 0, clock.millis()));
        long leftMs = token.grant().expiresAtMs() - clock.millis();
        return issue(token, token.template(), token.generation(), wanted)
                .put("expirationSeconds", Value.of(TimeUnit.MILLISECONDS.toSeconds(leftMs)))
                .put("requiresCredentials", Value.TRUE)
                .build();
    }

    /** Fills in the sets, if there are any, and begins a response with the signed credentials. */
    private Value.Struct.Builder issue(
            LoginToken login, @Nullable PermissionsTemplate template, int generation, Wanted wanted)
            throws LoginException {
        try {
            hold.requireLoginReleased(template != null);
            long evaluatedAtMs = clock.millis();
            FilledSets sets = template == null ? null : memberships.issue(template, login.grant());
            Grant grant = sets == null ? login.grant() : login.grant().withPermissions(sets.permissions());
            LoginToken token = template == null
                    ? login
                    : login.withSets(SetsClaim.of(template, grant.permissions(), wanted.followsSets()));
            Value.Struct.Builder response = Value.Struct.builder()
                    .put("caCertificates", Value.Array.EMPTY)
                    .put("userID", Value.of(grant.userId()))
                    .put("permissions", grant.permissions().toValue());
            if (sets != null && wanted.followsSets()) {
                response.put("sets", sets.forLogin(evaluatedAtMs).toValue());
            }
            if (rotation == null) {
                return response.put("jwt", Value.of(tokens.sign(token)));
            }
            rotation.issue(PeerKey.parse(token.peerKey()), token, grant, generation, response);
            return response.put("revocations", revocationsFor(wanted));
        } catch (SetsUnavailableException | LoginHeldException logged) {
            if (login.sets() == null) { // the token of an exchange is known already
                known.addNew(Origin.ATTEMPT, login.signedBy(generation, false), template);
            }
            throw LoginException.unavailable(
                    logged instanceof LoginHeldException
                            ? String.valueOf(logged.getMessage())
                            : Membership.UNAVAILABLE);
        } catch (IbidException e) {
            throw LoginException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    private void rejectIfRevoked(PeerKey device, Grant authenticated) throws LoginException {
        Revocation revocation = database.revocations().find(device, authenticated);
        if (revocation != null) {
            throw LoginException.rejected(
                            revocation.names(device)
                                    ? "this device was revoked, and cannot log in again with its peer key"
                                    : "the user's logins were revoked after this token was issued, or less than a minute before; get a new token")
                    .asRevoked();
        }
    }

    private Value revocationsFor(Wanted wanted) {
        Revocations revocations = database.revocations();
        if (revocations.digestText().equals(wanted.digest())) {
            return Value.Array.EMPTY;
        }
        return new Value.Array(revocations.forLogin(wanted.bytesMax()).stream()
                .<Value>map(encoded -> Value.of(Base64.getEncoder().encodeToString(encoded)))
                .toList());
    }

    /** Verifies the credential in the HELLO of one WebSocket. */
    public interface HelloVerifier {
        /**
         * Verifies a credential, and returns its grant.
         *
         * @throws IbidException with the reason that is sent to the device
         */
        Grant verify(PeerKey device, byte[] credential);

        /** Checks the signature and evaluates the sets ahead of {@link #verify}, which runs on the database's loop. */
        default void prepare(byte[] credential) {}
    }

    /**
     * Returns the verifier for one WebSocket.
     *
     * @param upgrade the headers of the request that opened the WebSocket
     */
    public HelloVerifier verifierFor(Headers upgrade) {
        return new TokenVerifier(configuration.providers().development().rejection(upgrade));
    }

    private final class TokenVerifier implements HelloVerifier {
        private final @Nullable String developmentRejection;
        private final AtomicReference<@Nullable Signed> prepared = new AtomicReference<>();

        /** The permissions with which the session was admitted. Loop only. */
        private Permissions admitted = Permissions.NONE;

        /**
         * The result of checking a signature.
         *
         * @param token null if this database did not sign the text
         * @param present returns the result of {@link Memberships#admit}, or throws why the sets are unknown
         */
        private record Signed(String text, @Nullable LoginToken token, Supplier<Permissions> present) {}

        TokenVerifier(@Nullable String developmentRejection) {
            this.developmentRejection = developmentRejection;
        }

        @Override
        public void prepare(byte[] credential) {
            String text = new String(credential, StandardCharsets.US_ASCII);
            LoginToken token = verifySignature(text);
            prepared.set(new Signed(text, token, evaluate(token)));
        }

        /** A token with sets is cached, since the session asks for them next. */
        private @Nullable LoginToken verifySignature(String text) {
            return DeviceTokens.hasSets(text) ? tokens.verifyCached(text) : tokens.verify(text);
        }

        private Supplier<Permissions> evaluate(@Nullable LoginToken token) {
            SetsClaim sets = token == null ? null : token.sets();
            try {
                Permissions present = token == null || sets == null || whyEnded(token) != null
                        ? Permissions.NONE
                        : memberships.admit(sets, token.grant());
                return () -> present;
            } catch (SetsUnavailableException failure) {
                return () -> {
                    throw failure;
                };
            }
        }

        @Override
        public Grant verify(PeerKey device, byte[] credential) {
            String text = new String(credential, StandardCharsets.US_ASCII);
            Signed signed = prepared.getAndSet(null);
            if (signed == null || !signed.text().equals(text)) {
                // A RENEW must keep the session's permissions, and the session evaluates the new sets itself.
                signed = new Signed(text, verifySignature(text), () -> admitted);
            }
            LoginToken shown = signed.token();
            if (shown != null && shown.development() != null && developmentRejection != null) {
                throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, developmentRejection);
            }
            LoginToken token = requireValid(shown, device);
            SetsClaim sets = token.sets();
            hold.requireLoginReleased(sets != null);
            admitted = sets == null
                    ? token.grant().permissions()
                    : signed.present().get();
            // Only the session knows whether the device follows its sets, and so may continue with an outdated token.
            return token.grant()
                    .withPermissions(sets == null || sets.wasFilledAs(admitted) ? admitted : Permissions.NONE);
        }
    }

    /**
     * Returns a token that this device may still show.
     *
     * @param token null if its signature is wrong
     * @throws IbidException with the reason that is sent to the device
     */
    private LoginToken requireValid(@Nullable LoginToken token, PeerKey device) {
        if (token == null || !token.peerKey().equals(device.toString())) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED,
                    "the login is missing, is signed with a retired key, or belongs to another device or database");
        }
        known.addShown(token);
        ConnectionFailure ended = whyEnded(token);
        if (ended != null) {
            throw new CredentialRejectedException(ended.kind(), ended.text());
        }
        if (token.isOfOverlap() && !tokens.trusts(token.generation() - 1)) {
            // This is how a device learns that it must stop trusting the previous CA.
            throw new CredentialRejectedException(
                    Kind.LOGIN_EXPIRED, "the server has retired the previous CA of this login");
        }
        return token;
    }

    private final class SharedSets implements Membership.Lookup {
        @Override
        public @Nullable Membership find(PeerKey device, Grant grant, byte[] credential) {
            if (!grant.isServer()) {
                // The peer port shows no token to a verifier, so only this call sees its sessions.
                hold.requireLoginReleased(/* hasSets= */ false);
            }
            return membershipOf(device, grant, credential);
        }

        @Override
        public boolean holdsLoginsWithSets() {
            return hold.logins() != RestoreHold.HeldLogins.NONE;
        }

        @Override
        public Membership ofLogin(PermissionsTemplate template, String user, long loginMs, LongSupplier wallMs) {
            return memberships.of(template, user, loginMs);
        }
    }

    /** See {@link Membership.Lookup}. Only a token has sets: the peer port rejects the certificate of such a login. */
    private @Nullable Membership membershipOf(PeerKey device, Grant grant, byte[] credential) {
        String text = new String(credential, StandardCharsets.US_ASCII);
        if (!DeviceTokens.hasSets(text)) {
            return null;
        }
        LoginToken token = requireValid(tokens.verifyCached(text), device);
        Membership membership = memberships.of(Objects.requireNonNull(token.template()), grant);
        known.setSessionSets(token, membership);
        return membership;
    }

    /**
     * Returns the principal of a device token on the HTTP API, or null for any other credential. A device is never an
     * administrator.
     */
    public @Nullable Principal principal(String credential) {
        LoginToken token = rotation == null ? null : tokens.verifyCached(credential);
        if (token == null) {
            return null;
        }
        known.addShown(token);
        if (DevelopmentLogins.ANY_TOKEN.equals(token.development())) {
            throw Failure.unauthorized(
                            "a development login opens the HTTP API only if the server has a --dev-token; use an API key")
                    .rejection();
        }
        ConnectionFailure ended = whyEnded(token);
        if (ended != null) {
            throw Failure.unauthorized(ended.text()).rejection();
        }
        Grant grant = token.grant();
        PermissionsTemplate template = token.template();
        try {
            hold.requireLoginReleased(template != null);
        } catch (LoginHeldException held) {
            throw TokenSets.unavailable(held.getMessage()).rejection();
        }
        TokenSets sets = template == null ? null : new TokenSets(database, memberships, template, grant);
        Permissions permissions = sets == null ? grant.permissions() : sets.permissions();
        return new Principal(Principal.USER_PREFIX + grant.userId(), Role.WRITE, permissions, validity(token), sets);
    }

    /**
     * Returns a test of whether the token is still valid. A running statement calls it every few rows, so it evaluates
     * the revocations again only after they have changed.
     */
    private BooleanSupplier validity(LoginToken token) {
        AtomicLong validAtVersion = new AtomicLong(-1);
        return () -> {
            long version = database.revocations().version();
            if (version != validAtVersion.get()) {
                if (isRevoked(token)) {
                    return false;
                }
                validAtVersion.set(version);
            }
            return whyOutdated(token) == null;
        };
    }

    private @Nullable ConnectionFailure whyEnded(LoginToken token) {
        ConnectionFailure outdated = whyOutdated(token);
        return outdated == null && isRevoked(token)
                ? new ConnectionFailure(Kind.LOGIN_REVOKED, "the login was revoked")
                : outdated;
    }

    @Nullable
    ConnectionFailure whyOutdated(LoginToken token) {
        if (!tokens.trusts(token.generation())) {
            return new ConnectionFailure(Kind.LOGIN_EXPIRED, "the key that signed the login was retired; log in again");
        }
        if (LOGIN_LIFE_MS.observe(token.grant().isExpiredAt(clock.millis()))) {
            return new ConnectionFailure(Kind.LOGIN_EXPIRED, "the login has expired");
        }
        if (token.development() != null && !token.development().equals(configuration.developmentFingerprint())) {
            return new ConnectionFailure(
                    Kind.LOGIN_REVOKED,
                    "the development login is from before a change of the server's configuration or version; log in again");
        }
        return null;
    }

    private boolean isRevoked(LoginToken token) {
        return database.revocations().find(PeerKey.parse(token.peerKey()), token.grant()) != null;
    }

    /**
     * Immediately revokes the existing logins that match a filter, and returns when the revocation is durable.
     *
     * @throws IbidException {@code validation/invalid} for an invalid filter
     */
    public RevocationEffect revoke(String filter, Value.Struct args, String reason) {
        if (rotation == null) {
            throw new IbidException(ErrorCode.SDK_UNSUPPORTED, "only a server can revoke logins, and this is a peer");
        }
        Revocation revocation = Revocation.create(filter, args, reason, clock.millis(), rotation::sign);
        RevocationEffect effect = known.effectOf(revocation);
        database.revoke(revocation);
        return effect;
    }

    /**
     * Returns the signing keys.
     *
     * @throws IbidException {@code sdk/unsupported} unless the database is a server
     */
    public KeyRotation rotation() {
        if (rotation == null) {
            throw new IbidException(ErrorCode.SDK_UNSUPPORTED, "only a server issues certificates, and this is a peer");
        }
        return rotation;
    }

    RestoreHold hold() {
        return hold;
    }

    Memberships memberships() {
        return memberships;
    }

    KnownLogins known() {
        return known;
    }

    IdentityProviders providers() {
        return configuration.providers();
    }

    public List<Revocation> revocations() {
        return database.revocations().list();
    }
}
