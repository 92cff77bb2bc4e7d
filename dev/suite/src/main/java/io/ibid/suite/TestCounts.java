package io.ibid.suite;

import java.util.Set;
import java.util.TreeSet;

/**
 * The outcome of some tests.
 *
 * @param missingPrograms the programs for whose lack tests were skipped
 */
record TestCounts(int passed, int failed, int skipped, Set<String> missingPrograms) {
    static final TestCounts NONE = new TestCounts(0, 0, 0, Set.of());

    TestCounts plus(TestCounts other) {
        Set<String> missing = new TreeSet<>(missingPrograms);
        missing.addAll(other.missingPrograms);
        return new TestCounts(passed + other.passed, failed + other.failed, skipped + other.skipped, missing);
    }

    int total() {
        return passed + failed + skipped;
    }
}
