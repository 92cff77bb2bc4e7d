package io.ibid.scenarios.go;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Reads({"examples/go", "dev/bench/native/reads/go"})
final class GoTest extends ScenarioSuite {
    private static final String STATICCHECK = "honnef.co/go/tools/cmd/staticcheck@v0.8.2";

    private final GoSdk go = new GoSdk();

    GoTest() {
        super(new GoSdk());
    }

    @Test
    void the_sources_pass_the_formatter_and_go_vet() throws Exception {
        Path gofmt = Path.of(go.go("env", "GOROOT").output().strip(), "bin/gofmt");
        Command format = Command.of(gofmt, "-s", "-d", "sdks/go", "examples/go", "dev/bench/native/reads/go");
        assertThat(format.in(Checkout.ROOT).output()).isEmpty();
        go.go("vet", "./...", "ibid/ditto").output();
    }

    @Test
    void the_tests_and_the_examples_pass() throws Exception {
        assertThat(ownTests().output()).contains("ok  \tibid/ditto", "ok  \ttests");
    }

    @Test
    @Tag("long")
    void values_are_those_of_a_second_json_library() throws Exception {
        assertThat(go.go("test", "-count=1", "-tags=long", "-v", "-run=Jsoniter", ".")
                        .output())
                .contains("--- PASS: TestValuesAreThoseOfJsoniter");
    }

    @Test
    @Tag("long")
    void the_sources_pass_staticcheck() throws Exception {
        go.go("run", "-race=false", STATICCHECK, "-checks=all", "./...", "ibid/ditto")
                .with("GOTOOLCHAIN", "auto")
                .output();
    }

    private Command ownTests() throws Exception {
        return go.go("test", "-count=1", "-vet=off", ".", "ibid/ditto");
    }
}
