package io.ibid.cli;

import io.ibid.cli.admin.AttachmentsCommand;
import io.ibid.cli.admin.AuditCommand;
import io.ibid.cli.admin.AuthorityCommand;
import io.ibid.cli.admin.ConnectorsCommand;
import io.ibid.cli.admin.DatabasesCommand;
import io.ibid.cli.admin.DoctorCommand;
import io.ibid.cli.admin.FeedsCommand;
import io.ibid.cli.admin.HoldCommand;
import io.ibid.cli.admin.KeysCommand;
import io.ibid.cli.admin.LimitsCommand;
import io.ibid.cli.admin.PermissionsCommand;
import io.ibid.cli.admin.ProvidersCommand;
import io.ibid.cli.admin.RefusedCommand;
import io.ibid.cli.admin.RevocationsCommand;
import io.ibid.cli.admin.StatusCommand;
import io.ibid.cli.admin.SubscriptionsCommand;
import io.ibid.cli.admin.UndoCommand;
import io.ibid.cli.checkout.DeveloperCommands;
import io.ibid.cli.checkout.InstallCommand;
import io.ibid.cli.checkout.PackageCommand;
import io.ibid.cli.checkout.TestCommand;
import io.ibid.cli.config.Configuration;
import io.ibid.cli.data.BackupCommand;
import io.ibid.cli.data.CheckCommand;
import io.ibid.cli.data.ConvertCommand;
import io.ibid.cli.data.DecryptCommand;
import io.ibid.cli.data.DqlCommand;
import io.ibid.cli.data.ExportCommand;
import io.ibid.cli.data.ImportCommand;
import io.ibid.cli.data.RestoreCommand;
import io.ibid.cli.data.ShellCommand;
import io.ibid.cli.demo.DemoCommand;
import io.ibid.cli.lint.LintCommand;
import io.ibid.cli.scaffold.NewCommand;
import io.ibid.cli.schema.SchemaCommand;
import io.ibid.cli.service.KafkaCommand;
import io.ibid.cli.service.KeygenCommand;
import io.ibid.cli.service.PeerCommand;
import io.ibid.cli.service.ServeCommand;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Installation;
import io.ibid.cli.terminal.OutputFailure;
import io.ibid.cli.terminal.WindowsArguments;
import io.ibid.cli.types.TypesCommand;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.runtime.version.Release;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code ./ibid}: the root of all commands. It also turns their failures into messages and exit codes. */
@Command(
        name = "./ibid",
        description = "An offline-first document database that syncs peer to peer and with a server.",
        versionProvider = Main.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExample:%n",
        footer = {"  ./ibid demo", "", "./ibid COMMAND --help explains a command."},
        subcommands = {
            DemoCommand.class,
            NewCommand.class,
            DocsCommand.class,
            ServeCommand.class,
            PeerCommand.class,
            DqlCommand.class,
            ShellCommand.class,
            ImportCommand.class,
            ExportCommand.class,
            SchemaCommand.class,
            TypesCommand.class,
            LintCommand.class,
            StatusCommand.class,
            DoctorCommand.class,
            SubscriptionsCommand.class,
            KeysCommand.class,
            PermissionsCommand.class,
            RevocationsCommand.class,
            RefusedCommand.class,
            ProvidersCommand.class,
            AuthorityCommand.class,
            DatabasesCommand.class,
            AttachmentsCommand.class,
            LimitsCommand.class,
            FeedsCommand.class,
            ConnectorsCommand.class,
            AuditCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            HoldCommand.class,
            UndoCommand.class,
            CheckCommand.class,
            ConvertCommand.class,
            DecryptCommand.class,
            KeygenCommand.class,
            KafkaCommand.class,
            ClasspathCommand.class,
            ExampleCommand.class,
            CompletionCommand.class
        })
public final class Main implements Runnable {
    /** The commands that need the sources and the build. */
    static final List<Class<?>> CHECKOUT_COMMANDS =
            List.of(PackageCommand.class, InstallCommand.class, TestCommand.class);

    @CommandLine.Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Print the version and the commit.")
    @SuppressWarnings("UnusedVariable") // picocli prints the version by itself
    private boolean version;

    @Spec
    private CommandSpec spec;

    private Main() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String... arguments) {
        ForwardProxy.allowConfiguredPassword();
        ClassCacheRenewal.schedule();
        PrintWriter err = Console.stderr();
        try {
            System.exit(run(Console.stdout(), err, WindowsArguments.orElse(arguments)));
        } catch (CommandFailure truncatedArguments) {
            Console.error(err, sentence(truncatedArguments));
            err.flush();
            System.exit(truncatedArguments.exitCode());
        }
    }

    /** Runs one command inside this process, and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... arguments) {
        try {
            int code = commandLine().setOut(out).setErr(err).execute(arguments);
            out.flush();
            return code;
        } catch (OutputFailure failure) { // the final flush failed
            return failure.report(err);
        } finally {
            err.flush();
        }
    }

    static CommandLine commandLine() {
        return commandLine(System.getenv());
    }

    static CommandLine commandLine(Map<String, String> environment) {
        CommandLine line = new CommandLine(new Main());
        line.setCommandName(Installation.CURRENT.program());
        if (Installation.CURRENT == Installation.CHECKOUT) {
            CHECKOUT_COMMANDS.forEach(line::addSubcommand);
            DeveloperCommands.addTo(line);
        }
        line.addSubcommand(HelpCommand.class);
        Stream.of("serve", "peer")
                .map(line.getSubcommands()::get)
                .forEach(command -> Configuration.addTo(command, environment));
        line.getSubcommands().values().forEach(Main::addHelp);
        addHelp(line);
        line.setColorScheme(CommandLine.Help.defaultColorScheme(Console.isColourful() ? Ansi.ON : Ansi.OFF));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(false);
        line.setUsageHelpWidth(Math.clamp(Console.columns(), 60, 110));
        line.setExecutionStrategy(Main::execute);
        line.setParameterExceptionHandler(Main::usage);
        line.setExecutionExceptionHandler(Main::failed);
        return line;
    }

    private static void addHelp(CommandLine line) {
        if (!line.getCommandSpec().optionsMap().containsKey("--help")) {
            line.addMixin("help", new HelpOption());
        }
        UsageMessageSpec usage = line.getCommandSpec().usageMessage();
        usage.footer(Stream.of(usage.footer()).map(Installation.CURRENT::adapt).toArray(String[]::new));
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Name a command; " + spec.name() + " --help lists them");
    }

    private static int execute(CommandLine.ParseResult parsed) {
        if (!parsed.unmatched().isEmpty()) { // picocli tolerates an unknown command when --help follows it
            throw new UnmatchedArgumentException(parsed.commandSpec().commandLine(), parsed.unmatched());
        }
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (OutputFailure failure) { // printing the help failed, outside any command
            return failure.report(parsed.commandSpec().commandLine().getErr());
        }
    }

    private static int usage(ParameterException problem, String[] arguments) {
        CommandLine line = problem.getCommandLine();
        String command = line.getCommandSpec().qualifiedName(" ");
        String sentence = problem instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()
                ? unexpected(unmatched)
                : sentence(problem);
        Console.error(line.getErr(), Configuration.redact(line.getCommandSpec(), sentence));
        if (!sentence.contains("--help")) {
            line.getErr().println("See " + command + " --help.");
        }
        return CommandFailure.USAGE;
    }

    /** Describes a word that is neither a command nor an expected argument. */
    private static String unexpected(UnmatchedArgumentException problem) {
        CommandLine line = problem.getCommandLine();
        String word = problem.getUnmatched().getFirst();
        if (line.getParent() != null) {
            return "unexpected argument '" + word + "'; quote an argument that contains blanks";
        }
        if (List.of(DeveloperCommands.SIMULATE, DeveloperCommands.BENCH).contains(word)
                || CHECKOUT_COMMANDS.stream()
                        .anyMatch(
                                type -> type.getAnnotation(Command.class).name().equals(word))) {
            return "the command '" + word + "' needs a checkout of Ibid's sources; run ./ibid " + word + " there";
        }
        List<String> similar = problem.getSuggestions();
        return "unknown command '" + word + "'"
                + (similar.isEmpty() ? "" : "; the most similar one is '" + similar.getFirst() + "'");
    }

    private static int failed(Exception problem, CommandLine line, CommandLine.ParseResult parsed) {
        PrintWriter err = line.getErr();
        switch (problem) {
            case CommandFailure failure -> {
                Console.error(err, Configuration.explain(line.getCommandSpec(), sentence(failure)));
                return failure.exitCode();
            }
            case OutputFailure failure -> {
                return failure.report(err);
            }
            case IbidException failure ->
                Console.error(err, Configuration.explain(line.getCommandSpec(), sentence(failure)));
            default -> {
                // An unexpected exception is a bug, and a bug report needs the stack trace.
                Console.error(err, "unexpected: " + problem);
                problem.printStackTrace(err);
            }
        }
        return CommandFailure.FAILURE;
    }

    private static String sentence(Exception problem) {
        return Objects.requireNonNullElse(problem.getMessage(), problem.toString());
    }

    /** {@code --help}, the same for every command. */
    static final class HelpOption {
        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show this help.")
        @SuppressWarnings("UnusedVariable") // picocli prints the help by itself
        private boolean requested;
    }

    /** The output of {@code --version}: Ibid's version, the commit that it was built from, and the JVM's version. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String commit = System.getProperty("ibid.commit", Release.commit()); // the launcher of a checkout sets it
            return new String[] {"ibid " + Release.VERSION, "commit " + commit, "Java " + Runtime.version()};
        }
    }
}
