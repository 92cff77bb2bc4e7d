package io.ibid;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Specifies which database to open, where it is stored and how it connects. Immutable. */
public final class DittoConfig {
    private static final String REDACTED = "[REDACTED]";

    private final String databaseId;
    private final Connect connect;
    private final @Nullable String persistenceDirectory;
    private final Experimental experimental;
    private final Map<String, @Nullable Object> systemParameters;
    private final @Nullable Path serverCaFile;
    private final @Nullable DittoEncryptionKey encryptionKey;

    private DittoConfig(
            String databaseId,
            Connect connect,
            @Nullable String persistenceDirectory,
            Experimental experimental,
            Map<String, ?> systemParameters,
            @Nullable Path serverCaFile,
            @Nullable DittoEncryptionKey encryptionKey) {
        this.encryptionKey = encryptionKey;
        this.serverCaFile = serverCaFile;
        this.experimental = experimental;
        this.systemParameters = Collections.unmodifiableMap(new TreeMap<>(systemParameters));
        this.databaseId = databaseId;
        this.connect = connect;
        this.persistenceDirectory = persistenceDirectory;
    }

    /** Returns the database id. Peers sync with each other only if they share it. */
    public String getDatabaseId() {
        return databaseId;
    }

    /** Returns the connection mode, which determines the peers to sync with and how they authenticate. */
    public Connect getConnect() {
        return connect;
    }

    /**
     * Returns the persistence directory as it was configured. Null means {@code ditto-<database id>} in
     * {@link Ditto#DEFAULT_ROOT_DIRECTORY}.
     */
    public @Nullable File getPersistenceDirectory() {
        return persistenceDirectory == null ? null : new File(persistenceDirectory);
    }

    /** Returns {@link #getPersistenceDirectory} as a string. */
    public @Nullable String getPersistenceDirectoryPath() {
        return persistenceDirectory;
    }

    /** Returns the experimental settings, which have no effect. */
    public Experimental getExperimental() {
        return experimental;
    }

    /**
     * Returns the system parameters that are set when the database is opened, under the names that were given.
     * Unmodifiable.
     */
    public Map<String, @Nullable Object> getSystemParameters() {
        return systemParameters;
    }

    /** Returns the file of {@link Builder#serverCaFile}, or null if the system's CAs are trusted. */
    public @Nullable Path getServerCaFile() {
        return serverCaFile;
    }

    /** Returns the key of {@link Builder#encryptionKey}, or null if the database is not encrypted. */
    public @Nullable DittoEncryptionKey getEncryptionKey() {
        return encryptionKey;
    }

    /** Returns a copy with another encryption key, or with none. */
    public DittoConfig withEncryptionKey(@Nullable DittoEncryptionKey key) {
        return new DittoConfig(
                databaseId, connect, persistenceDirectory, experimental, systemParameters, serverCaFile, key);
    }

    /** Returns a copy with other system parameters; see {@link Builder#systemParameters}. */
    public DittoConfig withSystemParameters(Map<String, ?> other) {
        return new DittoConfig(
                databaseId,
                connect,
                persistenceDirectory,
                experimental,
                Objects.requireNonNull(other, "systemParameters"),
                serverCaFile,
                encryptionKey);
    }

    /** Returns a copy with another database id. */
    public DittoConfig withDatabaseId(String other) {
        return new DittoConfig(
                Objects.requireNonNull(other, "databaseId"),
                connect,
                persistenceDirectory,
                experimental,
                systemParameters,
                serverCaFile,
                encryptionKey);
    }

    /** Returns a copy with another connection mode. */
    public DittoConfig withConnect(Connect other) {
        return new DittoConfig(
                databaseId,
                Objects.requireNonNull(other, "connect"),
                persistenceDirectory,
                experimental,
                systemParameters,
                serverCaFile,
                encryptionKey);
    }

    /** Returns a copy with another persistence directory. Null selects the default. */
    public DittoConfig withPersistenceDirectory(@Nullable String path) {
        return new DittoConfig(databaseId, connect, path, experimental, systemParameters, serverCaFile, encryptionKey);
    }

    /** Returns a copy with other experimental settings. */
    public DittoConfig withExperimental(Experimental other) {
        return new DittoConfig(
                databaseId,
                connect,
                persistenceDirectory,
                Objects.requireNonNull(other, "experimental"),
                systemParameters,
                serverCaFile,
                encryptionKey);
    }

    /** Returns a copy without the private key. */
    DittoConfig redacted() {
        return connect instanceof Connect.SmallPeersOnly(String key) && key != null
                ? withConnect(new Connect.SmallPeersOnly(REDACTED))
                : this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoConfig that
                && databaseId.equals(that.databaseId)
                && connect.equals(that.connect)
                && Objects.equals(persistenceDirectory, that.persistenceDirectory)
                && experimental.equals(that.experimental)
                && systemParameters.equals(that.systemParameters)
                && Objects.equals(serverCaFile, that.serverCaFile)
                && Objects.equals(encryptionKey, that.encryptionKey);
    }

    @Override
    public int hashCode() {
        return Objects.hash(databaseId, connect, persistenceDirectory, experimental, systemParameters, serverCaFile);
    }

    @Override
    public String toString() {
        return "DittoConfig[databaseId=" + databaseId + ", connect=" + connect + ", persistenceDirectory="
                + persistenceDirectory + ", experimental=" + experimental.getSettings() + ", systemParameters="
                + systemParameters + (serverCaFile == null ? "" : ", serverCaFile=" + serverCaFile)
                + (encryptionKey == null ? "" : ", encryptionKey=" + REDACTED) + "]";
    }

    /** The connection mode: which peers this peer trusts and connects to. */
    public sealed interface Connect {

        /**
         * Connects to a server. Set {@link DittoAuthenticator#setExpirationHandler} before starting sync; the handler
         * logs in at this server. Other peers authenticate with the certificates of their logins. Peers on this machine
         * are accepted without one only with the development provider.
         *
         * @param url the URL for both login and sync: {@code https}, or {@code http} if the server runs on this machine
         */
        record Server(String url) implements Connect {
            public Server {
                Objects.requireNonNull(url, "url");
            }

            /** Takes the server's URL, which must be {@code https} unless the server runs on this machine. */
            public Server(URI url) {
                this(url.toString());
            }
        }

        /**
         * Connects only to other small peers.
         *
         * @param privateKey the key that all peers share: a P-256 private key in PKCS#8 DER, as base64. With null,
         *     peers are not authenticated, and connect only on loopback addresses
         */
        record SmallPeersOnly(@Nullable String privateKey) implements Connect {

            /** Omits the private key. */
            @Override
            public String toString() {
                return "SmallPeersOnly[privateKey=" + (privateKey == null ? "null" : REDACTED) + "]";
            }
        }
    }

    /** Experimental settings. The map is kept and returned, but has no effect. */
    public static final class Experimental {
        private final Map<String, Object> settings;

        private Experimental(Map<String, Object> settings) {
            this.settings = Map.copyOf(settings);
        }

        /** Returns the settings. Unmodifiable. */
        public Map<String, Object> getSettings() {
            return settings;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Experimental that && settings.equals(that.settings);
        }

        @Override
        public int hashCode() {
            return settings.hashCode();
        }

        @Override
        public String toString() {
            return "Experimental" + settings;
        }

        /** Builds experimental settings. Not thread-safe. */
        public static final class Builder {
            private final Map<String, Object> settings = new TreeMap<>();

            /** Sets a setting of any name to a non-null value. */
            public Builder set(String name, Object value) {
                settings.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
                return this;
            }

            /** Builds the settings. */
            public Experimental build() {
                return new Experimental(settings);
            }
        }
    }

    /** Builds a configuration. Not thread-safe. */
    public static final class Builder {
        private String databaseId;
        private Connect connect = new Connect.SmallPeersOnly(null);
        private @Nullable String persistenceDirectory;
        private Experimental experimental = new Experimental(Map.of());
        private Map<String, @Nullable Object> systemParameters = new TreeMap<>();
        private @Nullable Path serverCaFile;
        private @Nullable DittoEncryptionKey encryptionKey;

        /**
         * Starts a configuration.
         *
         * @param databaseId the id shared by all peers that sync with each other: 1 to 64 letters, digits, {@code _}
         *     and {@code -}
         */
        public Builder(String databaseId) {
            this.databaseId = Objects.requireNonNull(databaseId, "databaseId");
        }

        /** Replaces the id that the builder was created with. */
        public Builder databaseId(String id) {
            this.databaseId = Objects.requireNonNull(id, "databaseId");
            return this;
        }

        /** Sets the connection mode. The default is {@link Connect.SmallPeersOnly} without a key. */
        public Builder connect(Connect mode) {
            this.connect = Objects.requireNonNull(mode, "connect");
            return this;
        }

        /** Connects to the server at this URL, which must be {@code https} unless the server runs on this machine. */
        public Builder serverConnect(String url) {
            return connect(new Connect.Server(url));
        }

        /** Connects to the server at this URL, which must be {@code https} unless the server runs on this machine. */
        public Builder serverConnect(URI url) {
            return connect(new Connect.Server(url));
        }

        /**
         * Trusts a private CA for {@code https} and {@code wss} URLs, in place of the system's CAs.
         *
         * @param file one or more PEM certificates, such as the {@code ca.pem} of {@code ibid serve}; read by
         *     {@link DittoFactory#create}. Null, the default, means the system's CAs
         */
        public Builder serverCaFile(@Nullable Path file) {
            this.serverCaFile = file;
            return this;
        }

        /**
         * Syncs with other peers only, without a server. If a key is given, the peers authenticate with it; see
         * {@link Connect.SmallPeersOnly}.
         */
        public Builder smallPeersOnlyConnect(@Nullable String privateKey) {
            return connect(new Connect.SmallPeersOnly(privateKey));
        }

        /**
         * Encrypts the database's directory. A database that was created with a key needs it at every open, and is lost
         * without it. Keep the key outside that directory. {@link DittoFactory#changeEncryptionKey} encrypts an
         * existing database, and rotates a key.
         *
         * @param key null, the default, means no encryption
         */
        public Builder encryptionKey(@Nullable DittoEncryptionKey key) {
            this.encryptionKey = key;
            return this;
        }

        /** Sets the experimental settings, which are kept but have no effect. There are none by default. */
        public Builder experimental(Experimental settings) {
            this.experimental = Objects.requireNonNull(settings, "experimental");
            return this;
        }

        /**
         * Replaces the system parameters that are set when the database is opened. They apply before anything starts,
         * so they also reach the parameters that {@code ALTER SYSTEM} cannot change. They win over environment
         * variables, and are not stored.
         *
         * @param values plain values by parameter name, in any case. An unknown name or an invalid value fails
         *     {@link DittoFactory#create}
         */
        public Builder systemParameters(Map<String, ?> values) {
            this.systemParameters = new TreeMap<>(Objects.requireNonNull(values, "systemParameters"));
            return this;
        }

        /** Adds one of the {@link #systemParameters}. */
        public Builder systemParameter(String name, @Nullable Object value) {
            systemParameters.put(Objects.requireNonNull(name, "name"), value);
            return this;
        }

        /**
         * Sets the directory that holds the data. It is created if absent, and only one process at a time can open it.
         *
         * @param path a relative path is resolved against {@link Ditto#DEFAULT_ROOT_DIRECTORY}. Null, the default,
         *     means {@code ditto-<database id>} in that directory
         */
        public Builder persistenceDirectory(@Nullable String path) {
            this.persistenceDirectory = path;
            return this;
        }

        /** {@link #persistenceDirectory(String)}. */
        public Builder persistenceDirectory(@Nullable File directory) {
            return persistenceDirectory(directory == null ? null : directory.getPath());
        }

        /** {@link #persistenceDirectory(String)}. */
        public Builder persistenceDirectory(@Nullable Path directory) {
            return persistenceDirectory(directory == null ? null : directory.toString());
        }

        /** Builds the configuration. It is validated only by {@link DittoFactory#create}. */
        public DittoConfig build() {
            return new DittoConfig(
                    databaseId,
                    connect,
                    persistenceDirectory,
                    experimental,
                    systemParameters,
                    serverCaFile,
                    encryptionKey);
        }
    }
}
