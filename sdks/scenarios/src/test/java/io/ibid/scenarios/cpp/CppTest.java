package io.ibid.scenarios.cpp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.scenarios.ScenarioSuite;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Reads({"examples/cpp", "dev/bench/native/reads/cpp", ".clang-format"})
final class CppTest extends ScenarioSuite {
    private static final List<String> FOLDERS = List.of(
            "sdks/cpp/include",
            "sdks/cpp/src",
            "sdks/cpp/package",
            "sdks/cpp/test",
            "examples/cpp",
            "dev/bench/native/reads/cpp");

    CppTest() {
        super(new CppSdk());
    }

    @Test
    void the_tests_of_the_sdk_pass_as_cpp23_under_the_sanitizers(@TempDir Path folder) throws Exception {
        Programs.requireFile("/usr/include/doctest/doctest.h");
        boolean isLong = Boolean.getBoolean("ibid.long");
        if (isLong) {
            Programs.requireFile("/usr/include/rapidjson/document.h");
        }
        Path tests = folder.resolve("tests");
        String scope = isLong ? "-DIBID_LONG_TESTS" : "-UIBID_LONG_TESTS";
        CppSdk.compile(
                new CppSdk().unpacked(), "-std=c++23", scope, sdk.sources().resolve("test/all.cpp"), "-o", tests);

        String output = Command.of(tests)
                .in(folder)
                .with(sdk.driver().environment())
                .with("IBID_ERROR_CODES", Checkout.ROOT.resolve("hosts/native/error-codes.tsv"))
                .output();

        assertThat(output).contains("Status: SUCCESS");
    }

    @Test
    void the_sources_are_formatted() throws Exception {
        Command format = Command.of(Programs.require("clang-format"), "--dry-run", "--Werror");
        for (String folder : FOLDERS) {
            CppSdk.files(Checkout.ROOT.resolve(folder)).stream()
                    .filter(file -> file.toString().matches(".*\\.(h|cpp)"))
                    .forEach(format::arguments);
        }
        assertThat(format.output()).isEmpty();
    }

    @Test
    void the_sources_pass_the_linter() throws Exception {
        Command lint = Command.of(Programs.require("cppcheck"), "--quiet", "--error-exitcode=1", "--inline-suppr")
                .arguments("--enable=warning,performance,portability", "--language=c++", "--library=std")
                .arguments("-I", "sdks/cpp/include", "-D__cplusplus=202302L", "sdks/cpp/src/all.cpp")
                .arguments("sdks/cpp/test/all.cpp", "sdks/cpp/test/driver.cpp", "examples/cpp/tasks.cpp")
                .in(Checkout.ROOT);
        assertThat(lint.output()).isEmpty();
    }

    @Test
    void every_public_name_is_documented(@TempDir Path folder) throws Exception {
        String settings =
                Files.readString(sdk.sources().resolve("Doxyfile")) + "OUTPUT_DIRECTORY = \"" + folder + "\"\n";

        Command.of(Programs.require("doxygen"), "-")
                .in(sdk.sources())
                .reading(settings)
                .output();

        assertThat(folder.resolve("html/classditto_1_1Store.html")).content().contains("register_observer");
    }
}
