package io.ibid.core.sync.peer;

import io.ibid.core.store.image.Token;
import io.ibid.core.value.MalformedException;

/** What may be known of stored resume tokens beyond the sessions. Stateless. */
public final class StoredTokens {
    private StoredTokens() {}

    /** Our own commit up to which the supplier of a resume token was told of evictions. */
    public static long evictionsToldUpTo(Token token) {
        return ResumeToken.decode(token.bytes()).asOf();
    }

    /**
     * When the supplier of a resume token was last compared with, which happens daily while it is there. Milliseconds since 1970; 0 when
     * that is not known, or the token cannot be read and is of no use.
     */
    public static long comparedMs(Token token) {
        try {
            return ResumeToken.decode(token.bytes()).comparedMs();
        } catch (MalformedException unreadable) {
            return 0;
        }
    }
}
