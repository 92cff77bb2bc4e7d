package io.ibid.scenarios.csharp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build of the driver fails at any warning of the analyzers, and at a public member without documentation. */
@Reads({"examples/csharp", "dev/bench/native/reads/csharp", ".editorconfig"})
final class CsharpTest extends ScenarioSuite {
    CsharpTest() {
        super(new CsharpSdk());
    }

    @Test
    void the_sources_pass_the_formatter() throws Exception {
        Command.of(Programs.require("dotnet"), "format", "whitespace", "--folder", "--verify-no-changes")
                .arguments("--include", "sdks/csharp/src/", "sdks/csharp/tests/")
                .arguments("examples/csharp/TaskList.cs", "dev/bench/native/reads/csharp/")
                .in(Checkout.ROOT)
                .with(CsharpSdk.QUIET)
                .output();
    }

    @Test
    void the_tests_of_the_sdk_pass(@TempDir Path folder) throws Exception {
        DriverProgram driver = sdk.driver();
        String output = Command.of(driver.words().subList(0, 2))
                .in(folder)
                .with(driver.environment())
                .with("TMPDIR", folder)
                .with("IBID_ERROR_CODES", Checkout.ROOT.resolve("hosts/native/error-codes.tsv"))
                .with("IBID_TEST_PORT", FreePort.choose())
                .with("IBID_TEST_SHARED_KEY", SharedKey.generatePem())
                .with("IBID_LAN_INTERFACES", "loopback")
                .with("IBID_BLUETOOTH_ADAPTER", "none")
                .output();
        assertThat(output).contains(" tests, 0 failures");
    }
}
