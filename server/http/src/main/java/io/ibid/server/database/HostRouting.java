package io.ibid.server.database;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the database that a {@code Host} header names. A mistyped name must not select the main database, since the
 * operator key would be accepted there too.
 *
 * <p>Only a name below a configured domain selects a database. Every other name is the server's own, unless its first
 * label is the id of a further database, present or dropped. Such a name gets 404, because its client probably means
 * that database. Thread-safe.
 */
public final class HostRouting {
    private static final Pattern DOMAIN = Pattern.compile("(?![0-9.]+$)[a-z0-9_-]+(\\.[a-z0-9_-]+)*");

    private static final int OWN_LABELS_MAX = 256;

    private final Databases databases;

    /** The configured domains, longest first. */
    private final List<String> domains;

    /** The first labels of the names that clients have used for the server itself since it started. */
    private final Set<String> ownLabels;

    /** @param domains from {@link #parseDomains} */
    HostRouting(Databases databases, List<String> domains, Set<String> ownLabels) {
        this.ownLabels = ownLabels;
        this.databases = databases;
        this.domains = domains;
    }

    /**
     * Validates and normalizes domains.
     *
     * @throws IbidException {@code validation/invalid} for a string that is not a domain
     */
    static List<String> parseDomains(List<String> given) {
        return given.stream()
                .map(HostRouting::parseDomain)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    private static String parseDomain(String given) {
        String domain = normalize(given);
        if (!DOMAIN.matcher(domain).matches()) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "--database-domain must be a domain such as db.example.com, without a scheme, a port or *, not "
                            + given);
        }
        return domain;
    }

    /**
     * Returns the id of the database that the host names, or null for a name of the server itself. For a name below a
     * domain, this may block.
     *
     * @throws Rejection 404 if the database does not exist, 503 if it could not be opened
     */
    public @Nullable String resolve(@Nullable String host) {
        String named = belowDomain(host);
        if (named != null) {
            String id = databases.resolveCurrent(named);
            if (id == null) {
                throw Failure.notFound("this server has no database " + named).rejection();
            }
            return id;
        }
        String label = labelOutsideDomains(host);
        if (label != null && isOfFurtherDatabase(label)) {
            throw Failure.notFound("this server has no database " + label + " at this host name; name the database in"
                            + " the path, or start the server with --database-domain")
                    .rejection();
        }
        return null;
    }

    private boolean isOfFurtherDatabase(String label) {
        return !label.equalsIgnoreCase(databases.mainId())
                && (databases.spellingOf(label) != null || databases.dropsOf(label) > 0);
    }

    /**
     * Returns whether {@link #resolve} treats this host as the server's own only because it knows no database with that
     * id.
     */
    public boolean isGuessed(@Nullable String host) {
        return labelOutsideDomains(host) != null;
    }

    /** Records that a client uses this host as a name of the server itself. */
    public void noteOwn(@Nullable String host) {
        String label = labelOutsideDomains(host);
        if (label != null && ownLabels.size() < OWN_LABELS_MAX) {
            ownLabels.add(label);
        }
    }

    /**
     * Checks that a new database would not block requests for the main database.
     *
     * @throws Rejection 409 if the id is the first label of this host, or of a host from {@link #noteOwn}
     */
    public void requireUnused(String id, @Nullable String host) {
        String label = id.toLowerCase(Locale.ROOT);
        boolean isUsed = label.equals(labelOutsideDomains(host)) || ownLabels.contains(label);
        if (isUsed && databases.spellingOf(id) == null && databases.dropsOf(id) == 0) {
            throw Failure.conflict(
                            "cannot create the database " + id
                                    + ": clients reach the main database by a host name that begins with " + label
                                    + ", which would then get 404; choose another id, or give that host name to --database-domain")
                    .rejection();
        }
    }

    /** Returns the part of a host before a configured domain, or null if it is not below one. */
    private @Nullable String belowDomain(@Nullable String host) {
        String name = nameOf(host);
        String domain = name == null ? null : domainOf(name);
        return name == null || domain == null || name.equals(domain)
                ? null
                : name.substring(0, name.length() - domain.length() - 1);
    }

    /** Returns the first label of a host that belongs to no configured domain, or null. */
    private @Nullable String labelOutsideDomains(@Nullable String host) {
        String name = nameOf(host);
        return name == null || domainOf(name) != null || name.equals("localhost") ? null : before('.', name);
    }

    private @Nullable String domainOf(String name) {
        for (String domain : domains) {
            if (name.equals(domain) || name.endsWith("." + domain)) {
                return domain;
            }
        }
        return null;
    }

    /** Returns the normalized name in a {@code Host} header, or null for an IP address. */
    private static @Nullable String nameOf(@Nullable String host) {
        if (host == null || host.startsWith("[")) {
            return null;
        }
        String name = normalize(before(':', host));
        return isIpv4(name) ? null : name;
    }

    private static boolean isIpv4(String name) {
        for (int i = 0; i < name.length(); i++) {
            char next = name.charAt(i);
            if (next != '.' && (next < '0' || next > '9')) {
                return false;
            }
        }
        return true;
    }

    private static String before(char separator, String text) {
        int end = text.indexOf(separator);
        return end < 0 ? text : text.substring(0, end);
    }

    private static String normalize(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }
}
