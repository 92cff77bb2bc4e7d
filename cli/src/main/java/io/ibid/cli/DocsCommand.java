package io.ibid.cli;

import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Installation;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ibid docs} of an archive, whose site needs no server. In a clone, the launcher runs the command. */
@Command(
        name = "docs",
        description = {
            "Print the address of the manual, a site with search that needs no network.",
            "A clone builds the site, for which it needs Python 3.15 or newer, and serves it to this machine."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid docs")
final class DocsCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "PORT", description = "In a clone: the port on 127.0.0.1. Default: 4000.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private int port;

    @Option(names = "--out", paramLabel = "DIR", description = "In a clone: write the site into this folder instead.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable Path out;

    @Option(names = "--api", description = "In a clone: add the API references of the SDKs.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean hasApi;

    @Option(names = "--strict", description = "In a clone: fail if a link is dead.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean isStrict;

    @Option(names = "--site-url", paramLabel = "URL", description = "In a clone: where you will publish the site.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable String siteUrl;

    @Option(
            names = "--sources-url",
            paramLabel = "URL",
            description = "In a clone: where the repository is on the web.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable String sourcesUrl;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandLine line = spec.commandLine();
        if (!line.getParseResult().matchedOptions().isEmpty()) {
            throw CommandFailure.usage("only ./ibid of a clone builds and serves the site; leave out the options");
        }
        Path root = Installation.root();
        Path page = root.resolve("site/index.html");
        if (!Files.exists(page)) {
            page = root.resolve("docs/README.md");
            if (!Files.exists(page)) {
                throw CommandFailure.failure("there is no manual in " + root + "; unpack the whole archive");
            }
            Console.warning(
                    line.getErr(),
                    "this archive has the manual only as Markdown; ./ibid docs of a clone builds the site");
        }
        line.getOut().println(page.toUri());
        return 0;
    }
}
