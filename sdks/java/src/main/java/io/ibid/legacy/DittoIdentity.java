package io.ibid.legacy;

import io.ibid.DittoAuthenticationCallback;
import io.ibid.DittoConfig;
import io.ibid.core.env.Logs;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * With whom a database syncs, and how it shows who it is, as version 4 has it. {@link #config()} tells what version 5
 * says instead. The dependencies of an identity play no part: those of
 * {@link io.ibid.Ditto#Ditto(DittoDependencies, DittoIdentity)} count.
 */
public sealed interface DittoIdentity {

    /** The same for {@link io.ibid.DittoFactory#create}, without a directory. */
    DittoConfig config();

    /**
     * Logs in at a server with a token that all devices share, for development.
     *
     * @param enableDittoCloudSync plays no part: there is no other server than the one at {@code customAuthUrl}
     * @param customAuthUrl the server, {@code https} unless it runs on this machine; null: none, and small peers of
     *     this machine sync with each other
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

        /** Without a server. */
        public OnlinePlayground(DittoDependencies dependencies, String appId, String token) {
            this(dependencies, appId, token, true, null);
        }

        /** Without a server. */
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

        /** Without the token. */
        @Override
        public String toString() {
            return "OnlinePlayground[appId=" + appId + ", customAuthUrl=" + customAuthUrl + "]";
        }
    }

    /**
     * Logs in at a server in a callback.
     *
     * @param enableDittoCloudSync plays no part
     * @param customAuthUrl the server, {@code https} unless it runs on this machine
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

    /** Small peers of this machine sync with each other, and nobody shows who they are: for development. */
    record OfflinePlayground(DittoDependencies dependencies, String appId) implements DittoIdentity {

        public OfflinePlayground {
            Objects.requireNonNull(appId, "appId");
        }

        /** The app id is the one with zeros only. */
        public OfflinePlayground(DittoDependencies dependencies) {
            this(dependencies, "00000000-0000-0000-0000-000000000000");
        }

        @Override
        public DittoConfig config() {
            return new DittoConfig.Builder(appId).build();
        }
    }

    /**
     * Small peers that have a key in common sync with each other.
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

        /** Without the key. */
        @Override
        public String toString() {
            return "SharedKey[appId=" + appId + "]";
        }
    }
}
