package io.ibid.server.auth;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.auth.LoginReport.State;
import io.ibid.server.auth.LoginReport.Status;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.routing.Route;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * {@code GET /api/v5/auth/permissions}: finds what the server knows of a user's logins, and evaluates them in one
 * snapshot. Devices with the same answer share an entry.
 */
public final class PermissionsReport {
    /** Thousands of devices may share a user, and each login's sets are evaluated for its own time. */
    static final int LOGINS_MAX = 20;

    private final PermissionsRequest request;
    private final OpenDatabase database;
    private final DeviceCredentials credentials;
    private final Published snapshot;
    private final long nowMs;

    /** The grant of each device that has a session with this server. */
    private final Map<PeerKey, Grant> connected = new HashMap<>();

    private final Map<Value.Struct, List<Value>> devicesByLogin = new LinkedHashMap<>();
    private final List<Value> warnings = new ArrayList<>();

    private PermissionsReport(
            PermissionsRequest request,
            OpenDatabase database,
            DeviceCredentials credentials,
            Published snapshot,
            long nowMs) {
        this.request = request;
        this.database = database;
        this.credentials = credentials;
        this.snapshot = snapshot;
        this.nowMs = nowMs;
        database.engine()
                .database()
                .remoteQueries()
                .connectedPeers()
                .forEach(peer -> connected.put(peer.key(), peer.grant()));
    }

    /** Returns the route's handler. */
    public static Route.Handler handler(PerDatabase<DeviceCredentials> credentials, InstantSource clock) {
        return exchange -> {
            OpenDatabase database = exchange.database().open();
            if (!database.options().server()) {
                throw new IbidException(
                        ErrorCode.SDK_UNSUPPORTED, "only a server knows the permissions of users, and this is a peer");
            }
            PermissionsRequest request =
                    PermissionsRequest.parse(exchange.request().query());
            Value report;
            try (Published snapshot = database.published()) {
                report = new PermissionsReport(
                                request, database, credentials.of(exchange.database()), snapshot, clock.millis())
                        .build();
            }
            exchange.sendJson(200, report);
        };
    }

    private Value build() {
        if (request.claims() == null) {
            addKnownLogins();
        } else if (issuers().isEmpty()) {
            throw PermissionsRequest.invalid("claims need a provider of OpenID Connect, and this database has none"
                    + (request.provider() == null ? "" : " of that name"));
        }
        if (devicesByLogin.isEmpty() && request.device() == null) {
            issuers().forEach(this::addPossibleLogin);
            warnOfRevocation();
        }
        if (credentials.hold().logins() != RestoreHold.HeldLogins.NONE) {
            warn("logins are held since a restore, and get these rights only after " + RestoreHold.RELEASE);
        }
        List<Value> logins = new ArrayList<>();
        devicesByLogin.forEach((login, devices) -> logins.add(login.with("devices", new Value.Array(devices))));
        return Value.Struct.builder()
                .put("userID", Value.of(request.user()))
                .put("document", document())
                .put("logins", new Value.Array(logins))
                .put("warnings", new Value.Array(warnings))
                .build();
    }

    private void addKnownLogins() {
        List<KnownLogin> logins = credentials.known().ofUser(request.user()).stream()
                .filter(login -> request.selectsDevice(login.device())
                        && request.selectsProvider(login.grant().provider()))
                .sorted(Comparator.comparing(this::isConnected)
                        .thenComparingLong(login -> login.grant().issuedAtMs())
                        .reversed())
                .toList();
        for (KnownLogin login : logins.subList(0, Math.min(logins.size(), LOGINS_MAX))) {
            Value.Struct described = new LoginReport(
                            request,
                            snapshot,
                            login.evaluate(credentials.memberships(), snapshot),
                            statusOf(login),
                            login.isOlderDevice())
                    .toValue(login.grant().provider());
            devicesByLogin
                    .computeIfAbsent(described, first -> new ArrayList<>())
                    .add(device(login));
        }
        if (logins.size() > LOGINS_MAX) {
            warn("only " + LOGINS_MAX + " of the user's " + logins.size()
                    + " logins are shown; name a device by its peer key");
        }
        warnOfUnknownLogins(logins.stream().map(KnownLogin::device).collect(Collectors.toSet()));
    }

    private void warnOfUnknownLogins(Set<PeerKey> known) {
        long others = database.mesh().devices().stream()
                .filter(device -> device.login().userId().equals(request.user()))
                .filter(device -> request.selectsDevice(device.key())
                        && request.selectsProvider(device.login().provider()))
                .filter(device -> !known.contains(device.key()))
                .count();
        String cause = "it remembers only recent logins since it began to serve the database";
        if (others > 0) {
            warn("this server does not know the login of " + others + " of the user's devices, because " + cause
                    + "; let them connect to it, or log in again");
        } else if (known.isEmpty()) {
            warn("this server knows no such login of " + quoted(request.user()) + ": " + cause
                    + "; check the spelling and case, or let a device of the user connect or log in");
        }
    }

    private Status statusOf(KnownLogin login) {
        Revocation revocation = database.revocations().find(login.device(), login.grant());
        if (revocation != null) {
            return new Status(State.REVOKED, "The login was revoked " + describe(revocation) + ".");
        }
        return switch (login.origin()) {
            case ATTEMPT ->
                new Status(State.POSSIBLE, "The server could not complete this login. The device must try again.");
            case SESSION ->
                login.grant().isExpiredAt(nowMs)
                        ? new Status(State.EXPIRED, "")
                        : new Status(
                                State.VALID,
                                "These are the rules of the device's last session, with any sets as they were then.");
            case TOKEN -> {
                ConnectionFailure ended = credentials.whyOutdated(login.token());
                yield ended == null
                        ? new Status(State.VALID, "")
                        : new Status(
                                ended.kind() == ConnectionFailure.Kind.LOGIN_REVOKED ? State.REVOKED : State.EXPIRED,
                                "The server rejects it: " + ended.text() + ".");
            }
        };
    }

    private boolean isConnected(KnownLogin login) {
        Grant session = connected.get(login.device());
        return session != null
                && session.userId().equals(request.user())
                && session.provider().equals(login.grant().provider());
    }

    private Value device(KnownLogin login) {
        return Value.Struct.builder()
                .put("peerKey", Value.of(login.device().toString()))
                .put("isConnected", Value.of(isConnected(login)))
                .put("issuedAt", Value.of(time(login.grant().issuedAtMs())))
                .put("expiresAt", Value.of(time(login.grant().expiresAtMs())))
                .build();
    }

    private List<OidcProvider> issuers() {
        return credentials.providers().issuersOf(database.databaseId()).stream()
                .filter(issuer -> request.selectsProvider(issuer.name()))
                .toList();
    }

    /** Adds the login that an issuer's token would get now. A webhook cannot be asked without the user's token. */
    private void addPossibleLogin(OidcProvider issuer) {
        Value.Struct claims = request.claims();
        if (claims == null && !issuer.claimsBesideUser().isEmpty()) {
            warn("the rules of provider " + quoted(issuer.name())
                    + " depend on the user's token; to see what a new login would get, give these claims: "
                    + String.join(", ", issuer.claimsBesideUser()));
            return;
        }
        PermissionsTemplate template;
        try {
            template = issuer.templateFor(request.user(), claims == null ? Value.Struct.EMPTY : claims);
        } catch (IbidException rejected) {
            warn("provider " + quoted(issuer.name()) + " would reject the login: " + rejected.getMessage());
            return;
        }
        EvaluatedRights rights = template.hasSets()
                ? EvaluatedRights.of(new Membership(template, request.user(), nowMs, () -> nowMs), snapshot)
                : EvaluatedRights.of(template.withEmptySets());
        Status status = new Status(State.POSSIBLE, "A new login would get this, if the issuer gives the user a token.");
        devicesByLogin.put(
                new LoginReport(request, snapshot, rights, status, /* isOlderDevice= */ false).toValue(issuer.name()),
                List.of());
    }

    /** Names the latest revocation that selects the user by name, since revocations outlast the memory of logins. */
    private void warnOfRevocation() {
        Grant named = new Grant(
                request.user(),
                Permissions.NONE,
                Value.Struct.EMPTY,
                false,
                nowMs,
                Grant.NEVER,
                Objects.requireNonNullElse(request.provider(), ""));
        PeerKey noDevice = PeerKey.parse(database.peerKey());
        database.revocations().list().reversed().stream()
                .filter(revocation -> revocation.selects(noDevice, named))
                .findFirst()
                .ifPresent(revocation -> warn("earlier logins of the user were revoked " + describe(revocation)));
    }

    private Value document() {
        String collection = request.collection();
        DocumentId id = request.id();
        if (collection == null || id == null) {
            return Value.MISSING;
        }
        return Value.Struct.builder()
                .put("collection", Value.of(collection))
                .put("id", id.value())
                .put(
                        "exists",
                        Value.of(snapshot.source(ReadSettings.HIDDEN).find(collection, id, Typing.FLEXIBLE) != null))
                .build();
    }

    private void warn(String warning) {
        warnings.add(Value.of(warning));
    }

    private static String describe(Revocation revocation) {
        return "at " + time(revocation.createdAtMs()) + " by the filter " + quoted(revocation.filter())
                + (revocation.reason().isEmpty() ? "" : ", with the reason " + quoted(revocation.reason()));
    }

    private static String time(long wallMs) {
        return Instant.ofEpochSecond(wallMs / 1_000).toString();
    }

    private static String quoted(String text) {
        return Json.write(Value.of(text));
    }
}
