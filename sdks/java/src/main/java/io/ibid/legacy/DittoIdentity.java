package io.ibid.legacy;

import io.ibid.DittoAuthenticationCallback;
import io.ibid.DittoConfig;
import io.ibid.core.env.Logs;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An identity of version 4, which specifies the peers that a database syncs with, and how it authenticates.
 * {@link #config()} returns the equivalent of version 5. An identity's dependencies are ignored in favour of those
 * passed to {@link io.ibid.Ditto#Ditto(DittoDependencies, DittoIdentity)}.
 */
public sealed interface DittoIdentity {

    /** Returns the equivalent configuration for {@link io.ibid.DittoFactory#create}, without a directory. */
    DittoConfig config();

    /**
     * Logs in at a server with a token that all devices share, for development.
     *
     * @param enableDittoCloudSync ignored, because the only server is the one at {@code customAuthUrl}
     * @param customAuthUrl the server's URL, {@code https} unless it runs on this machine. With null there is no
     *     server, and only the small peers on this machine sync with each other
     */
    record OnlinePlayground(
            DittoDependencies dependencies,
            String appId,
            String token,
            boolean enableDittoCloudSync,
            @Nullable String customAuthUrl)
            implements DittoIdentity {

        public OnlinePlayground {
            Objects.requireNonNull(appId, "appId");
            Objects.requireNonNull(token, "token");
        }

        /** Creates an identity without a server. */
        public OnlinePlayground(DittoDependencies dependencies, String appId, String token) {
            this(dependencies, appId, token, true, null);
        }

        /** Creates an identity without a server. */
        public OnlinePlayground(
                DittoDependencies dependencies, String appId, String token, boolean enableDittoCloudSync) {
            this(dependencies, appId, token, enableDittoCloudSync, null);
        }

        @Override
        public DittoConfig config() {
            if (customAuthUrl == null) {
                Logs.of("io.ibid.legacy")
                        .warn(
                                "The identity has no customAuthUrl, so there is no server to sync with; only peers on this machine can sync");
                return new DittoConfig.Builder(appId).build();
            }
            return new DittoConfig.Builder(appId).serverConnect(customAuthUrl).build();
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "OnlinePlayground[appId=" + appId + ", customAuthUrl=" + customAuthUrl + "]";
        }
    }

    /**
     * Logs in at a server through a callback.
     *
     * @param enableDittoCloudSync ignored
     * @param customAuthUrl the server's URL, {@code https} unless it runs on this machine
     */
    record OnlineWithAuthentication(
            DittoDependencies dependencies,
            String appId,
            DittoAuthenticationCallback callback,
            boolean enableDittoCloudSync,
            String customAuthUrl)
            implements DittoIdentity {

        public OnlineWithAuthentication {
            Objects.requireNonNull(appId, "appId");
            Objects.requireNonNull(callback, "callback");
            Objects.requireNonNull(customAuthUrl, "customAuthUrl");
        }

        @Override
        public DittoConfig config() {
            return new DittoConfig.Builder(appId).serverConnect(customAuthUrl).build();
        }
    }

    /** The small peers on this machine sync with each other without authentication, for development. */
    record OfflinePlayground(DittoDependencies dependencies, String appId) implements DittoIdentity {

        public OfflinePlayground {
            Objects.requireNonNull(appId, "appId");
        }

        /** Uses the app id that consists of zeros. */
        public OfflinePlayground(DittoDependencies dependencies) {
            this(dependencies, "00000000-0000-0000-0000-000000000000");
        }

        @Override
        public DittoConfig config() {
            return new DittoConfig.Builder(appId).build();
        }
    }

    /**
     * Small peers that share a key sync with each other.
     *
     * @param sharedKey see {@link DittoConfig.Connect.SmallPeersOnly}
     */
    record SharedKey(DittoDependencies dependencies, String appId, String sharedKey) implements DittoIdentity {

        public SharedKey {
            Objects.requireNonNull(appId, "appId");
            Objects.requireNonNull(sharedKey, "sharedKey");
        }

        @Override
        public DittoConfig config() {
            return new DittoConfig.Builder(appId)
                    .smallPeersOnlyConnect(sharedKey)
                    .build();
        }

        /** Omits the key. */
        @Override
        public String toString() {
            return "SharedKey[appId=" + appId + "]";
        }
    }
}
