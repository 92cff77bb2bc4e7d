package io.ibid.cli.service;

import io.ibid.cli.config.SmallFile;
import io.ibid.cli.options.Address;
import io.ibid.cli.options.KafkaConfigFile;
import io.ibid.cli.options.S3Options;
import io.ibid.cli.terminal.Installation;
import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.node.NodeOptions;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.ServerOptions;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that make {@code serve} one of several servers on Kafka. */
final class ClusterOptions {
    private static final String KEY_HINT =
            "; use the key file of the other servers, or create one for a new cluster with: "
                    + Installation.CURRENT.program() + " keygen FILE";

    @Option(
            names = "--kafka",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Kafka brokers through which this server replicates its databases. Servers with the same brokers and"
                            + " --cluster-key form a cluster.")
    private List<String> brokers = List.of();

    @Option(
            names = "--cluster-key",
            paramLabel = "FILE",
            description =
                    "The secret of the cluster: a file of 32 random bytes or more, such as the command keygen creates. It"
                            + " encrypts the log, the checkpoints and the requests between servers.")
    private @Nullable Path keyFile;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "A properties file for Kafka's clients, such as security.protocol, ssl.* and sasl.*.")
    private @Nullable Path configFile;

    @Option(
            names = "--cluster-address",
            paramLabel = "HOST:PORT",
            description =
                    "Address on which the other servers of the cluster reach this one. Default: a free port on the host"
                            + " of --http.")
    private @Nullable String address;

    @Option(
            names = "--new-cluster",
            description = "Found the cluster of --cluster-key although the brokers already hold another one.")
    private boolean isNew;

    @Mixin
    private ObjectStoreOptions objectStore = new ObjectStoreOptions();

    /**
     * Returns whether the server belongs to a cluster. If it does not, this rejects the options that would have no
     * effect.
     */
    boolean isEnabled() {
        if (!brokers.isEmpty()) {
            return true;
        }
        requireAbsent("--cluster-key", keyFile != null);
        requireAbsent("--new-cluster", isNew);
        requireAbsent("--kafka-config", configFile != null);
        requireAbsent("--cluster-address", address != null);
        requireAbsent("--object-store and its options", objectStore.isGiven());
        return false;
    }

    private static void requireAbsent(String option, boolean isGiven) {
        if (isGiven) {
            throw CommandFailure.usage(option + " can only be used with --kafka HOST:PORT");
        }
    }

    S3Options s3() {
        return objectStore.s3();
    }

    void configure(ServerOptions server) {
        if (address != null) {
            server.clusterAddress(Address.of("--cluster-address", address).toString());
        }
    }

    /** Reads and checks the files, without connecting. */
    NodeOptions node(
            DatabaseOptions main, String name, NodeOptions.Upstream upstream, @Nullable ArchiveSettings archive) {
        return new NodeOptions(kafka(), key(), main, name, objectStore(), upstream, archive, isNew);
    }

    private ObjectStoreSettings objectStore() {
        ObjectStoreSettings settings = objectStore.settings();
        if (settings == null) {
            throw CommandFailure.usage("--kafka needs --object-store, a folder that all servers share or"
                    + " s3://BUCKET[/PREFIX], which keeps the checkpoints and the large attachments");
        }
        return settings;
    }

    private KafkaSettings kafka() {
        String list = String.join(",", brokers);
        KafkaSettings plain;
        try {
            plain = KafkaSettings.of(list);
        } catch (IbidException e) {
            throw CommandFailure.usage("--kafka: " + e.getMessage());
        }
        if (configFile == null) {
            return plain;
        }
        try {
            return KafkaSettings.of(list, KafkaConfigFile.read(configFile));
        } catch (IbidException e) {
            throw CommandFailure.usage("--kafka-config " + configFile + ": " + e.getMessage());
        }
    }

    private ClusterKey key() {
        if (keyFile == null) {
            throw CommandFailure.usage("--kafka needs --cluster-key FILE" + KEY_HINT);
        }
        try {
            return ClusterKey.of(SmallFile.bytes(keyFile));
        } catch (IOException e) {
            throw CommandFailure.usage(
                    "--cluster-key " + keyFile + " cannot be read: " + FileErrors.reason(e) + KEY_HINT);
        } catch (IbidException e) {
            throw CommandFailure.usage("--cluster-key " + keyFile + ": " + e.getMessage() + KEY_HINT);
        }
    }
}
