package io.ibid.cli.options;

import io.ibid.cli.results.OutputFormat;
import io.ibid.cli.results.ResultPrinter;
import io.ibid.cli.terminal.Console;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code --format}, the same for every command that prints results. */
public final class FormatOption {
    @Option(
            names = "--format",
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format: text for people, or one JSON object per line. Default: table.")
    private OutputFormat format;

    public OutputFormat value() {
        return format;
    }

    public boolean isJson() {
        return format == OutputFormat.JSON;
    }

    public ResultPrinter printer(CommandLine command) {
        return new ResultPrinter(command.getOut(), command.getErr(), format, Console.columns());
    }
}
