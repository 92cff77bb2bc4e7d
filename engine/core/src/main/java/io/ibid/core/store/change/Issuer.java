package io.ibid.core.store.change;

import io.ibid.core.store.image.Attribution;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated party for which this store executes a transaction. Immutable.
 *
 * @param user the id of its login, or null
 * @param credential the name of its key, or null. It is kept apart, since a user could have the same name
 */
public record Issuer(@Nullable String user, @Nullable String credential) {

    /** The store itself, or the program that has opened it. */
    public static final Issuer NONE = new Issuer(null, null);

    public Attribution attributionAt(long wallMs) {
        return new Attribution(
                wallMs, List.of(new Attribution.Contributor(user, credential, Attribution.Authorship.PROVEN, wallMs)));
    }
}
