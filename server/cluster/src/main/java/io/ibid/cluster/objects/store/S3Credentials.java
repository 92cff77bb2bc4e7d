package io.ibid.cluster.objects.store;

import io.ibid.core.error.IbidException;
import org.jspecify.annotations.Nullable;

/**
 * The keys that sign a request to S3.
 *
 * @param sessionToken only temporary credentials have one
 */
public record S3Credentials(
        String accessKey, String secretKey, @Nullable String sessionToken) {

    /** Gives the credentials for each request. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        /**
         * May block.
         *
         * @throws IbidException {@code store/backend}, without a secret in its message
         */
        S3Credentials get();

        /** S3 has rejected these credentials. Returns whether a later {@link #get} may give better ones. */
        default boolean onRejected(S3Credentials rejected) {
            return false;
        }
    }

    /** Keys that are never renewed. */
    public static Source fixed(String accessKey, String secretKey, @Nullable String sessionToken) {
        S3Credentials credentials = new S3Credentials(accessKey, secretKey, sessionToken);
        return () -> credentials;
    }

    @Override
    public String toString() {
        return "the access key " + accessKey;
    }
}
