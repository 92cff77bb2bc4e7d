package io.ibid.core.sync.peer;

import io.ibid.core.store.image.Token;

/** What may be known of stored resume tokens beyond the sessions. Stateless. */
public final class StoredTokens {
    private StoredTokens() {}

    /** Our own commit up to which the supplier of a resume token was told of evictions. */
    public static long evictionsToldUpTo(Token token) {
        return ResumeToken.decode(token.bytes()).asOf();
    }
}
