package io.ibid.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.Delimiter;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.core.io.Resource;

/**
 * The properties {@code ibid.*}. An empty text counts as absent, so that a profile can remove a value.
 *
 * @param database Id of the database, which all peers that sync with each other share.
 * @param directory Directory of the data. The default is ditto-DATABASE. A test gets a temporary one, unless it sets this itself.
 * @param schema Location of the schema, such as classpath:schema.dql or file:schema.dql.
 * @param subscriptions Queries for the documents to receive. A comma does not separate them.
 * @param settings System parameters by name, each as JSON or as plain text.
 * @param useApplicationMapper Whether the application's JsonMapper converts arguments and results. It does by default,
 *     but one with a naming strategy needs this property.
 */
@ConfigurationProperties(prefix = "ibid", ignoreUnknownFields = false)
public record IbidProperties(
        @DefaultValue("") String database,
        @DefaultValue("") String directory,
        @Nullable Resource schema,
        @DefaultValue @Delimiter(Delimiter.NONE) List<String> subscriptions,
        @DefaultValue Map<String, String> settings,
        @Nullable Boolean useApplicationMapper,
        @DefaultValue Server server,
        @DefaultValue Login login,
        @DefaultValue Peers peers,
        @DefaultValue Sync sync) {

    public IbidProperties {
        if (server.isSet()) {
            require(peers.sharedKey().isEmpty(), "ibid.server.url and ibid.peers.shared-key are both set; remove one");
        } else {
            require(!login.isSet(), "ibid.login needs ibid.server.url");
            require(server.caFile() == null, "ibid.server.ca-file needs ibid.server.url");
            require(
                    !peers.discovery() || !peers.sharedKey().isEmpty(),
                    "ibid.peers.discovery needs ibid.server.url or ibid.peers.shared-key");
        }
        require(
                schema == null || settings.keySet().stream().noneMatch("schema"::equalsIgnoreCase),
                "ibid.schema and ibid.settings.schema are both set; remove one");
    }

    static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * The server to sync with.
     *
     * @param url URL of the server: https, or http on this machine.
     * @param caFile File with the PEM certificates to trust in place of the system's.
     */
    public record Server(
            @DefaultValue("") String url, @Nullable Path caFile) {
        boolean isSet() {
            return !url.isEmpty();
        }
    }

    /**
     * The login at the server.
     *
     * @param token Token to log in with. For one that changes, define a DittoAuthenticator.ExpirationHandler bean instead.
     * @param provider Name of the server's provider that verifies the token. The default is that of --dev-token.
     */
    public record Login(
            @DefaultValue("") String token,
            @DefaultValue("") String provider) {
        public Login {
            require(provider.isEmpty() || !token.isEmpty(), "ibid.login.provider needs ibid.login.token");
        }

        boolean isSet() {
            return !token.isEmpty();
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Login[provider=" + provider + "]";
        }
    }

    /**
     * The direct links to other peers.
     *
     * @param listen HOST:PORT on which to accept peers.
     * @param connect HOST:PORT of each peer to dial.
     * @param discovery Whether to find peers on the LAN and by radio.
     * @param sharedKey Key from "ibid keygen", with which peers authenticate each other without a server.
     */
    public record Peers(
            @DefaultValue("") String listen,
            @DefaultValue List<String> connect,
            boolean discovery,
            @DefaultValue("") String sharedKey) {
        private static final String ADDRESS = "[^/\\s]+:\\d{1,5}";

        public Peers {
            require(listen.isEmpty() || listen.matches(ADDRESS), "ibid.peers.listen takes HOST:PORT, not " + listen);
            for (String address : connect) {
                require(address.matches(ADDRESS), "ibid.peers.connect takes HOST:PORT, not " + address);
            }
        }

        /** Omits the key. */
        @Override
        public String toString() {
            return "Peers[listen=" + listen + ", connect=" + connect + ", discovery=" + discovery + "]";
        }
    }

    /**
     * The start and the end of sync.
     *
     * @param autoStart Whether sync starts with the application. A test must set this itself.
     * @param shutdownTimeout How long a shutdown waits for changes that are on their way to the server or a peer.
     */
    public record Sync(
            @DefaultValue("true") boolean autoStart,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration shutdownTimeout) {
        public Sync {
            require(!shutdownTimeout.isNegative(), "ibid.sync.shutdown-timeout must not be negative");
        }
    }
}
