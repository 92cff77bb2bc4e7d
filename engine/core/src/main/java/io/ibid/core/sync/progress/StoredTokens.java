package io.ibid.core.sync.progress;

import io.ibid.core.store.image.Token;

/** Reads stored resume tokens for the store, which treats them as opaque bytes. */
public final class StoredTokens {
    private StoredTokens() {}

    public static long evictionsReportedUpTo(Token token) {
        return ResumeToken.decode(token.bytes()).asOf();
    }
}
