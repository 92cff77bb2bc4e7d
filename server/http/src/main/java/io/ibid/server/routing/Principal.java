package io.ibid.server.routing;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.store.read.Published;
import io.ibid.runtime.statement.AccessRule;
import io.ibid.server.http.Failure;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The credential on whose behalf a request runs.
 *
 * @param name the name of the key or the user, for logs and limits; never a secret
 * @param permissions the documents to which the role applies
 * @param validity false once the credential has expired or was revoked. It is cheap, and any thread may ask it
 * @param sets the sets that were filled into the permissions; null if there are none
 */
public record Principal(
        String name,
        Role role,
        Permissions permissions,
        BooleanSupplier validity,
        @Nullable RequestSets sets) {
    /** The principal of a request that is not authenticated. Its role allows nothing. */
    public static final Principal ANONYMOUS = new Principal("anonymous", Role.NONE, Permissions.ALL, () -> true);

    public static final Principal OPERATOR = new Principal("operator", Role.OPERATOR, Permissions.ALL, () -> true);

    /** Another server of the cluster, in a request that it makes itself and does not forward. */
    public static final Principal SERVER = new Principal("server", Role.OPERATOR, Permissions.ALL, () -> true);

    /** Begins the name of a login, and is followed by the user's id. */
    public static final String USER_PREFIX = "user:";

    /** Creates a principal whose permissions never change. */
    public Principal(String name, Role role, Permissions permissions, BooleanSupplier validity) {
        this(name, role, permissions, validity, null);
    }

    /**
     * Returns false once the credential has expired or was revoked, or its sets have shrunk. A request checks this after
     * it has read what it will send. A long one repeats the check, and ends when it fails.
     */
    public boolean isValid() {
        return validity.getAsBoolean() && (sets == null || sets.failure() == null);
    }

    /** Returns this principal as feeds name it. */
    public Issuer issuer() {
        return name.startsWith(USER_PREFIX)
                ? new Issuer(name.substring(USER_PREFIX.length()), null)
                : new Issuer(null, name);
    }

    /** Returns whether the sets have changed since the permissions were filled. */
    public boolean isOutdated() {
        return sets != null && sets.isOutdated();
    }

    /**
     * Returns this principal with its present permissions.
     *
     * @throws Rejection 503 if a set cannot be evaluated
     */
    public Principal refreshed() {
        if (sets == null || !sets.isOutdated()) {
            return this;
        }
        RequestSets present = sets.refreshed();
        return new Principal(name, role, present.permissions(), validity, present);
    }

    /** Returns this principal for work whose caller checks the sets itself. */
    public Principal withoutSets() {
        return new Principal(name, role, permissions, validity);
    }

    /** See {@link RequestSets#requireAt}. */
    public void requireSetsAt(Published state) {
        if (sets != null) {
            sets.requireAt(state);
        }
    }

    /**
     * Checks {@link #isValid}.
     *
     * @throws Rejection 401 if the credential has expired or was revoked since the request began, and 503 if its sets have shrunk
     */
    public void requireValid() {
        if (!isValid()) {
            throw invalidated().rejection();
        }
    }

    /** Returns the failure of a request for which {@link #isValid} has become false. */
    public Failure invalidated() {
        Failure ofSets = sets != null && validity.getAsBoolean() ? sets.failure() : null;
        return ofSets != null
                ? ofSets
                : Failure.unauthorized("the credential of " + name + " has expired or was revoked");
    }

    /** Returns whether the sets explain a failure with this status, so that {@link #refreshed} ones may succeed. */
    public boolean isFailureOfSets(int status) {
        Failure failure = sets == null ? null : sets.failure();
        return failure != null && failure.status() == status;
    }

    /** Wraps a stream from the client, so that it throws the 401 once {@link #isValid} is false. */
    public InputStream guard(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = in.read(bytes, offset, length);
                requireValid();
                return count;
            }
        };
    }

    /** Wraps a stream to the client, so that it fails once {@link #isValid} is false. */
    public OutputStream guard(OutputStream body) {
        return new FilterOutputStream(body) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!isValid()) {
                    throw new IOException(invalidated().description());
                }
                out.write(bytes, offset, length);
            }
        };
    }

    /** Returns whether the permissions exclude any document. */
    public boolean isRestricted() {
        return permissions.isRestricted();
    }

    /** Returns whether the principal may administer the database. */
    public boolean isAdmin() {
        return role.includes(Role.ADMIN) && !isRestricted();
    }

    /**
     * Checks the role.
     *
     * @throws Rejection 401 unless the principal has this role. An administrative role also needs unrestricted
     *     permissions
     */
    public void require(Role required) {
        require(required.rule());
    }

    /**
     * Checks an access rule.
     *
     * @throws Rejection 401 if the role is lower than the rule's, or the permissions do not meet the rule
     */
    public void require(AccessRule rule) {
        Role required = Role.of(rule);
        if (!role.includes(required)) {
            String needed = required == Role.OPERATOR
                    ? "the operator key (--api-key of serve, or the key that it generated)"
                    : "a key of the role " + required.text();
            throw Failure.unauthorized("this route needs " + needed + ", but " + name + " has the role " + role.text())
                    .rejection();
        }
        String lack = rule.lackOf(permissions);
        if (lack != null) {
            throw Failure.unauthorized(
                            "this route needs " + lack + ", but the permissions of " + name + " are restricted")
                    .rejection();
        }
    }
}
