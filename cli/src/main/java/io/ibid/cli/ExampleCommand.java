package io.ibid.cli;

import io.ibid.cli.terminal.Installation;
import io.ibid.transfer.message.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The help and the usage errors of {@code ./ibid example}. The launcher starts the examples itself, in a JVM of their
 * own.
 */
@Command(
        name = "example",
        description = "Run one of the small programs in examples/: " + ExampleCommand.NAMES + ".",
        footerHeading = "%nExample:%n",
        footer = "  ./ibid example chat ann --shared-key friends.pem")
final class ExampleCommand implements Callable<Integer> {
    static final String NAMES = "tasks, chat, till, logins, shops, cells or serial";

    @Parameters(arity = "0..1", paramLabel = "NAME", defaultValue = "", description = "The example.")
    private String name;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "ARGUMENT", description = "What its page says.")
    @SuppressWarnings("UnusedVariable") // the arguments belong to the example, which the launcher runs
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        if (List.of(NAMES.split(", | or ")).contains(name)) {
            throw CommandFailure.usage(
                    "only the launcher for a POSIX shell starts examples; run java -cp \"lib/*\" with"
                            + " the Java file in examples/" + name);
        }
        throw CommandFailure.usage((name.isEmpty() ? "name an example" : "there is no example " + name) + ": " + NAMES
                + Installation.CURRENT.adapt("; for example, ./ibid example chat ann --shared-key friends.pem"));
    }
}
