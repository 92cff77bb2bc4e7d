package io.ibid.core.sync.progress;

import io.ibid.core.store.image.StoredResumeToken;

/** Reads stored resume tokens for the store, which treats them as opaque bytes. */
public final class StoredResumeTokens {
    private StoredResumeTokens() {}

    public static long evictionsReportedUpTo(StoredResumeToken token) {
        return ResumeToken.decode(token.bytes()).asOf();
    }
}
