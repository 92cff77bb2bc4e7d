package io.ibid.scenarios.python;

import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PythonTest extends ScenarioSuite {
    private static final Path BENCHMARK = Checkout.ROOT.resolve("dev/bench/native/reads/python");
    private static final Path SCALING = Checkout.ROOT.resolve("dev/bench/scaling");
    private static final Path EXAMPLE = Checkout.ROOT.resolve("examples/python");

    private final PythonSdk tools = new PythonSdk();

    PythonTest() {
        super(new PythonSdk());
    }

    @Test
    void the_sources_pass_the_formatter_the_linter_and_the_type_checker() throws Exception {
        tools.python("-m", "ruff", "format", "--no-cache", "--diff", ".", BENCHMARK, SCALING, EXAMPLE)
                .output();
        tools.python("-m", "ruff", "check", "--no-cache", ".", BENCHMARK, SCALING, EXAMPLE)
                .output();
        tools.python("-m", "mypy", ".", BENCHMARK, SCALING, EXAMPLE).output();
    }

    @Test
    void the_tests_pass(@TempDir Path folder) throws Exception {
        tools.python()
                .arguments("-m", "pytest", "--tb=short", "-p", "no:cacheprovider", "--basetemp", folder)
                .with("IBID_LAN_INTERFACES", "loopback")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .output();
    }
}
