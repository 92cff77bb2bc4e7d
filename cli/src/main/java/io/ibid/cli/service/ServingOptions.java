package io.ibid.cli.service;

import io.ibid.cli.config.Secret;
import io.ibid.cli.config.SmallFile;
import io.ibid.cli.options.Address;
import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.TrafficOptions;
import io.ibid.cli.terminal.Installation;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.server.ServerOptions;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options that {@code serve} and {@code peer} have in common: the database's folder, and who may access it over
 * HTTP.
 */
final class ServingOptions {
    private static final String KEYGEN_HINT = "; use the key file of the other peers, or create one with: "
            + Installation.CURRENT.program() + " keygen FILE";

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data folder, created when absent.")
    private String data;

    @Option(
            names = "--database",
            paramLabel = "ID",
            defaultValue = DataFolder.DATABASE,
            description =
                    "The id of the database, which is a folder of that name in DIR. Remote peers must use the same id. Default: demo.")
    private String databaseId;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /**
     * This option does not read {@code IBID_API_KEY}, which belongs to the client commands: it may hold a key with
     * fewer rights, or the key of another server.
     */
    @Option(
            names = "--api-key",
            paramLabel = "KEY",
            description =
                    "The operator key of the HTTP API, 16 characters or more. Default: the variable IBID_OPERATOR_KEY, or a key"
                            + " that the first start generates into DIR/ID.operator-key.")
    @Secret(variable = "IBID_OPERATOR_KEY")
    private @Nullable String apiKey;

    @Option(
            names = "--metrics-key",
            paramLabel = "KEY",
            description =
                    "A key that opens only /metrics, 16 characters or more. It shows this process and all its databases, also while a"
                            + " cluster has no Kafka.")
    @Secret
    private @Nullable String metricsKey;

    @Option(
            names = "--shared-key",
            paramLabel = "FILE",
            description =
                    "The key file that all peers of a group share, as the command keygen creates it (P-256 in PKCS#8, as PEM or"
                            + " base64). Connections then use TLS, reject peers without the key, and may leave this machine.")
    private @Nullable Path sharedKey;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private TrafficOptions traffic = new TrafficOptions();

    /** Adds the encryption key and the shared key to the database's options. */
    DatabaseOptions secured(DatabaseOptions plain) {
        DatabaseOptions options = plain.encryptedWith(encryption.key());
        Path file = sharedKey;
        if (file == null) {
            return options;
        }
        try {
            return options.sharing(SharedKey.parse(SmallFile.read(file)));
        } catch (IOException e) {
            throw CommandFailure.usage(
                    "--shared-key " + file + " cannot be read: " + FileErrors.reason(e) + KEYGEN_HINT);
        } catch (IbidException e) {
            throw CommandFailure.failure("--shared-key " + file + ": " + e.getMessage() + KEYGEN_HINT);
        }
    }

    /** Returns the options of the HTTP port that {@code serve} and {@code peer} share. */
    ServerOptions http(Address address) {
        ServerOptions server = new ServerOptions(address.host(), address.port())
                .operatorKey(apiKey)
                .metricsKey(metricsKey)
                .tls(tls.choice(address.host()));
        traffic.configure(server);
        return server;
    }

    /** Rejects the options of the HTTP port on a peer that has none. */
    void requireNoHttpOptions() {
        if (apiKey != null || metricsKey != null) {
            throw CommandFailure.usage(
                    (apiKey != null ? "--api-key" : "--metrics-key") + " can only be used with --http HOST:PORT");
        }
        if (tls.isGiven() || traffic.isGiven()) {
            throw CommandFailure.usage("the options for TLS, CORS and limits can only be used with --http HOST:PORT");
        }
    }

    /** Returns the database's own folder. */
    Path folder() {
        return DataFolder.find(data, DataFolder.named(databaseId, command)).folder();
    }

    String databaseId() {
        return DataFolder.find(data, DataFolder.named(databaseId, command)).databaseId();
    }
}
