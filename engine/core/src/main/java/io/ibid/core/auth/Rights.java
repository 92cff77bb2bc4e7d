package io.ibid.core.auth;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * A login's read and write permissions, as hashes that are small enough for a presence record. They show which paths of
 * the mesh can carry which documents, but never decide what a link carries. Immutable.
 */
public record Rights(RuleSummary read, RuleSummary write) {

    public static final Rights ALL = new Rights(RuleSummary.EVERYTHING, RuleSummary.EVERYTHING);

    public static Rights of(Permissions permissions) {
        return permissions.isRestricted()
                ? new Rights(
                        RuleSummary.of(permissions.read(), permissions),
                        RuleSummary.of(permissions.write(), permissions))
                : ALL;
    }

    /** Returns the rights that presence announces for a grant; null for an unrestricted peer without a login. */
    public static @Nullable Rights ofLogin(Grant grant) {
        return grant.issuedAtMs() == 0 && !grant.permissions().isRestricted() ? null : of(grant.permissions());
    }

    /** @throws io.ibid.core.value.MalformedException if {@link #encode} did not write the bytes */
    public static Rights decode(ByteReader in) {
        Rights rights = new Rights(RuleSummary.read(in), RuleSummary.read(in));
        return rights.equals(ALL) ? ALL : rights;
    }

    public void encode(ByteWriter out) {
        read.write(out);
        write.write(out);
    }

    /** Returns whether the holder may both receive these documents and send them on. */
    public boolean mayRelay(int collection, IdSet ids) {
        return read.covers(collection, ids) && write.covers(collection, ids);
    }
}
