package io.ibid.cli.checkout;

import io.ibid.transfer.message.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** The help of {@code ./ibid test}. The launcher runs the tests itself, with Maven. */
@Command(
        name = "test",
        description = "Run the tests: everything that continuous integration runs.",
        footerHeading = "%nExample:%n",
        footer = "  ./ibid test --quick")
public final class TestCommand implements Callable<Integer> {
    /** Accepts any options, since the command only prints an error. */
    @Unmatched
    @SuppressWarnings("UnusedVariable")
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() {
        throw CommandFailure.usage("the tests are started by the launcher: ./ibid test");
    }
}
