package io.ibid.cli;

import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid completion}: generates the script for tab completion from the commands' definitions. */
@Command(
        name = "completion",
        description = "Print a script for bash and zsh that completes commands and options.",
        footerHeading = "%nExample:%n",
        footer = "  ./ibid completion --out ~/.ibid.bash && source ~/.ibid.bash")
final class CompletionCommand implements Callable<Integer> {
    @Option(names = "--out", paramLabel = "FILE", description = "Write the script to this file. Default: stdout.")
    private @Nullable Path out;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        String script = AutoComplete.bash("ibid", spec.root().commandLine());
        if (out == null) {
            spec.commandLine().getOut().print(script);
            return 0;
        }
        try {
            Files.writeString(out, script);
            return 0;
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write the completion script to " + out + ": " + FileErrors.reason(e));
        }
    }
}
