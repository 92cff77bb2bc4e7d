package io.ibid.suite;

import java.util.List;
import java.util.function.Predicate;

/**
 * The test classes that one Maven runs. A single Maven would test a module only after those that it depends on.
 *
 * @param after the names of the steps that must have ended before this one starts
 */
record SuiteStep(String name, TestVariant variant, List<TestClass> tests, List<String> after) {
    SuiteStep only(Predicate<TestClass> isKept) {
        return new SuiteStep(name, variant, tests.stream().filter(isKept).toList(), after);
    }

    /**
     * Returns whether the step runs at a low priority. The core and the simulator only compute, so they fill the time in
     * which the others wait, and delay no timer.
     */
    boolean isBackground() {
        return name.equals("core") || name.equals("simulation");
    }
}
