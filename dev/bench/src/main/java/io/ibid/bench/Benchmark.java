package io.ibid.bench;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** One named row of results, or a few rows that share their work. */
public interface Benchmark {

    /** Returns the name, in the form {@code suite/row}. */
    String name();

    /** Returns false for a row that needs more than a JDK, and so runs only when it is named. */
    default boolean runsByDefault() {
        return true;
    }

    /** Names a program that this row needs and the machine lacks. The run of a page then leaves the row out. */
    default Optional<String> missingProgram() {
        return Optional.empty();
    }

    /**
     * Runs the benchmark.
     *
     * @return one line per reference, or several rows of one run
     * @throws BenchmarkFailure if a side did not do the work that it reports, so that its figures are invalid
     */
    List<Measurement> run(Settings settings) throws IOException, InterruptedException;
}
