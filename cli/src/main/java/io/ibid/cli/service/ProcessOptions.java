package io.ibid.cli.service;

import io.ibid.cli.config.SchemaFile;
import io.ibid.cli.config.SystemParameter;
import io.ibid.cli.logging.LogOptions;
import io.ibid.cli.terminal.Console;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.Parameters;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.runtime.device.DeviceName;
import io.ibid.server.Server;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options with which {@code serve} and {@code peer} run as a service: name, system parameters, schema, log and shutdown.
 */
final class ProcessOptions {
    @Option(
            names = "--device-name",
            paramLabel = "NAME",
            description = "The name under which other peers see this one; cut at 254 bytes. Default: the host's name.")
    private @Nullable String deviceName;

    @Option(
            names = "--parameter",
            paramLabel = "NAME=VALUE",
            converter = SystemParameter.Converter.class,
            description = "The value of a system parameter at the start, as JSON or plain text. Repeatable.")
    private List<SystemParameter> parameters = List.of();

    @Option(
            names = "--schema",
            paramLabel = "FILE",
            description = "The file with the app's schema. It applies to each database in which the command schema set"
                    + " has stored none. Default: no schema.")
    private @Nullable Path schema;

    @Mixin
    private LogOptions log = new LogOptions();

    @Option(
            names = "--drain-delay",
            paramLabel = "SECONDS",
            converter = Seconds.class,
            description = "How long requests are still accepted after SIGTERM, while /ready fails. Default: 0.")
    private Duration drainDelay = Duration.ZERO;

    @Option(
            names = "--drain-timeout",
            paramLabel = "SECONDS",
            converter = Seconds.class,
            description = "How long a shutdown waits for running requests. Default: 15.")
    private Duration drainTimeout = Duration.ofSeconds(15);

    @Option(
            names = "--stop-with-stdin",
            description = "Stop when the standard input ends, so that a child process never outlives its parent.")
    private boolean stopsWithStdin;

    static final class Seconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            if (!text.matches("[0-9]{1,5}")) {
                throw new TypeConversionException("expected whole seconds from 0 to 99999, not '" + text + "'");
            }
            return Duration.ofSeconds(Integer.parseInt(text));
        }
    }

    /** Configures the log and the database, and opens the database. */
    ServingProcess start(DatabaseOptions database, @Nullable ArchiveSettings archive, CommandLine command) {
        ReplicaFolder.requireNoCluster(Objects.requireNonNull(database.directory()));
        return new ServingProcess(lifecycle(database, command), archive, deviceName());
    }

    /** Configures the log and the database, and opens nothing. */
    ServiceLifecycle lifecycle(DatabaseOptions database, CommandLine command) {
        Value.Struct values = SystemParameter.toStruct(parametersWithSchema());
        log.apply(command);
        Parameters.warnings(values).forEach(warning -> Console.warning(command.getErr(), warning));
        return new ServiceLifecycle(database.withParameters(values), this, command.getOut(), command.getErr());
    }

    private List<SystemParameter> parametersWithSchema() {
        if (schema == null) {
            return parameters;
        }
        String name = Catalogue.SCHEMA.name();
        if (parameters.stream().anyMatch(parameter -> parameter.name().equals(name))) {
            throw CommandFailure.usage("--schema cannot be combined with --parameter schema; remove one of them");
        }
        List<SystemParameter> all = new ArrayList<>(parameters);
        all.add(new SystemParameter(name, Value.of(SchemaFile.read(schema).text())));
        return all;
    }

    String deviceName() {
        return deviceName == null ? JvmMachine.hostName() : DeviceName.shortened(deviceName);
    }

    /** If the options ask for it, lets the end of the standard input run the shutdown hook, as a signal does. */
    void watchStdin() {
        if (stopsWithStdin) {
            Thread.ofPlatform().daemon().name("ibid-stdin").start(ProcessOptions::exitAfterStdin);
        }
    }

    @SuppressWarnings("SystemExitOutsideMain")
    private static void exitAfterStdin() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException brokenPipe) {
            // The input has ended in this case too.
        }
        System.exit(0);
    }

    void drain(Server server) {
        server.drain(drainDelay, drainTimeout);
    }
}
