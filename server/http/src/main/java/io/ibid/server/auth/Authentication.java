package io.ibid.server.auth;

import io.helidon.http.HeaderNames;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import io.ibid.server.routing.Route;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the principal of a request by its {@code Authorization} header: {@code Bearer CREDENTIAL}, or the bare
 * credential.
 */
public final class Authentication implements Filter {
    private static final String SCHEME = "bearer ";

    /** One kind of credential, such as API keys. */
    public interface Verifier {
        /**
         * Returns the principal of a credential, or null if the credential is unknown or of another kind.
         *
         * @throws Rejection 401 if there is a more specific error, for example that the credential has expired
         */
        @Nullable
        Principal verify(HostedDatabase database, String credential);
    }

    private final Predicate<String> isOperatorKey;
    private final List<Verifier> verifiers;

    public Authentication(Predicate<String> isOperatorKey, List<Verifier> verifiers) {
        this.isOperatorKey = isOperatorKey;
        this.verifiers = List.copyOf(verifiers);
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        Route route = exchange.route();
        if (route != null && route.role() != Role.NONE && exchange.principal().role() == Role.NONE) {
            exchange.authenticateAs(verify(exchange));
        }
        next.run();
    }

    /** Returns whether the request has the operator key, which can be verified without a database. */
    public boolean isOperator(Exchange exchange) {
        String credential = credential(exchange);
        return credential != null && isOperatorKey.test(credential);
    }

    /** Returns the credential that the request presents, without verifying it. */
    public static @Nullable String credential(Exchange exchange) {
        String authorization = exchange.header(HeaderNames.AUTHORIZATION);
        if (authorization == null) {
            return null;
        }
        String text = authorization.strip();
        return text.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? text.substring(SCHEME.length()).strip()
                : text;
    }

    private Principal verify(Exchange exchange) {
        String credential = credential(exchange);
        if (credential == null) {
            throw Failure.unauthorized("missing API key; send the header Authorization: Bearer KEY")
                    .rejection();
        }
        if (isOperatorKey.test(credential)) {
            return Principal.OPERATOR;
        }
        for (Verifier verifier : verifiers) {
            Principal principal = verifier.verify(exchange.database(), credential);
            if (principal != null) {
                return principal;
            }
        }
        throw Failure.unauthorized("invalid API key").rejection();
    }
}
