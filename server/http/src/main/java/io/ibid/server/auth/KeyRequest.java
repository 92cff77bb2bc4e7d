package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Role;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated body of a request to create an API key.
 *
 * @param permissions null for all documents
 * @param expiresAt null if the key never expires
 */
public record KeyRequest(
        String name,
        Role role,
        @Nullable Permissions permissions,
        @Nullable Instant expiresAt) {
    private static final List<String> FIELDS = List.of("name", "role", "permissions", "expires");
    private static final List<Role> ROLES = List.of(Role.ADMIN, Role.WRITE, Role.READ);
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}]\\P{C}{0,63}");
    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})([smhd])");

    /**
     * Validates a request's body.
     *
     * @throws IbidException {@code validation/invalid}, naming the field
     */
    public static KeyRequest parse(Value body, Instant now) {
        if (!(body instanceof Value.Struct fields)) {
            throw invalid("the body must be an object with \"name\" and \"role\"");
        }
        for (int i = 0; i < fields.size(); i++) {
            // Ignoring a misspelled "permissions" would create an unrestricted key.
            if (!FIELDS.contains(fields.name(i))) {
                throw invalid("unknown field \"" + fields.name(i) + "\"; expected " + String.join(", ", FIELDS));
            }
        }
        if (!(fields.get("name") instanceof Value.Text(String name))
                || !NAME.matcher(name).matches()) {
            throw invalid("the name must have 1 to 64 printable characters, and begin with a letter or a digit");
        }
        Role role = ROLES.stream()
                .filter(candidate -> fields.get("role").equals(Value.of(candidate.text())))
                .findFirst()
                .orElseThrow(() -> invalid("the role must be admin, write or read"));
        Permissions permissions = switch (fields.get("permissions")) {
            case Value.Struct rules -> parsePermissions(rules);
            case Value.Missing none -> null;
            case Value.Null none -> null;
            default -> throw invalid("the permissions must be an object");
        };
        // A restricted key cannot be an administrator, which could give itself wider permissions with a new key.
        Role granted = role == Role.ADMIN && permissions != null ? Role.WRITE : role;
        return new KeyRequest(name, granted, permissions, expiry(fields.get("expires"), now));
    }

    /** Compiles the permissions of a key, as {@link Permissions#parse(Value.Struct)} does. */
    public static Permissions parsePermissions(Value.Struct rules) {
        if (PermissionsTemplate.namesSets(rules)) {
            throw invalid("a key has no user, so its permissions cannot have sets; use the token of a login");
        }
        return Permissions.parse(rules);
    }

    private static @Nullable Instant expiry(Value expires, Instant now) {
        if (expires instanceof Value.Missing || expires instanceof Value.Null) {
            return now.atOffset(ZoneOffset.UTC).plusYears(1).toInstant().truncatedTo(ChronoUnit.SECONDS);
        }
        String text = expires instanceof Value.Text given ? given.value() : Json.write(expires);
        if (text.equals("never")) {
            return null;
        }
        Instant time = time(text, now);
        if (!time.isAfter(now)) {
            throw invalid("the expiry " + text + " is not in the future");
        }
        return time;
    }

    private static Instant time(String text, Instant now) {
        Matcher duration = DURATION.matcher(text);
        if (duration.matches()) {
            ChronoUnit unit = switch (duration.group(2)) {
                case "s" -> ChronoUnit.SECONDS;
                case "m" -> ChronoUnit.MINUTES;
                case "h" -> ChronoUnit.HOURS;
                default -> ChronoUnit.DAYS;
            };
            return now.plus(Long.parseLong(duration.group(1)), unit).truncatedTo(ChronoUnit.MILLIS);
        }
        try {
            return text.contains("T")
                    ? OffsetDateTime.parse(text).toInstant()
                    : LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
        } catch (DateTimeException e) {
            throw invalid(
                    "the expiry " + text + " is not valid; use a duration (90d, 12h, 30m, 45s), a date (2030-01-31),"
                            + " a time (2030-01-31T18:00:00Z) or never");
        }
    }

    private static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "cannot create the API key: " + cause);
    }
}
