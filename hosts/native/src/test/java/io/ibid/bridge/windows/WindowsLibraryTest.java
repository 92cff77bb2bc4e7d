package io.ibid.bridge.windows;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CTarget;
import io.ibid.bridge.image.TestAuthority;
import io.ibid.bridge.linked.LinkedRuntimeSuite;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests {@code ibid.dll} under Wine. */
@Tag("long")
@EnabledIfSystemProperty(named = "ibid.native.windows", matches = ".+")
class WindowsLibraryTest extends LinkedRuntimeSuite {
    @Override
    protected Path archive() {
        return Path.of(System.getProperty("ibid.native.windows"));
    }

    @Override
    protected CTarget target() {
        return new CTarget() {
            @Override
            public Path compile(Path source, Path program) throws IOException, InterruptedException {
                Wine.require();
                Path executable = Path.of(program + ".exe");
                Command.of("x86_64-w64-mingw32-gcc-posix", "-std=c2x", "-Wall", "-Wextra", "-Werror", "-static", source)
                        .arguments("-I", archive().resolve("include"), archive().resolve("lib/ibid.lib"))
                        .arguments("-pthread", "-lcrypt32", "-o", executable)
                        .output();
                shipBeside(executable);
                return executable;
            }

            @Override
            public Command command(Path program) {
                return Wine.command(program);
            }

            @Override
            public String nameOf(Path file) {
                return Wine.nameOf(file);
            }
        };
    }

    @Override
    protected List<String> headerCases() {
        return List.of("bad_input", "threads", "small_stacks", "folder_in_utf8", "full_heap");
    }

    /** Wine would replace the variable {@code ProgramData} itself, so the program sets it. */
    @Override
    protected Command installedIn(String subfolder, String name) throws Exception {
        return super.installedIn(subfolder, name)
                .with("COPIES", Wine.nameOf(Files.createDirectories(folder.resolve("copies"))));
    }

    @Test
    void anInterruptedCopyOfTheRuntimeIsCompleted() throws Exception {
        Command command = installedIn("long".repeat(50), "write_and_read");
        command.output();
        try (Stream<Path> files = Files.walk(folder.resolve("copies"))) {
            Files.delete(
                    files.filter(file -> file.endsWith("modules")).findFirst().orElseThrow());
        }
        assertThat(command.output()).isEmpty();
    }

    @Test
    void aCopyThatFailsIsAnErrorWithTheRemedy() throws Exception {
        Command command = installedIn("Касса", "print_failed_start");
        Files.delete(folder.resolve("copies"));
        assertThat(command.output()).contains("cannot copy its runtime", "only ASCII letters");
    }

    @Test
    void theAuthoritiesOfWindowsAreTrustedUnlessAFileReplacesThem() throws Exception {
        TestAuthority authority = TestAuthority.create(folder, "shop");
        Files.write(folder.resolve("authority.der"), authority.certificate().getEncoded());
        Files.writeString(
                folder.resolve("other.pem"),
                TestAuthority.create(folder, "other").pem());
        assertThat(trusts(command("print_login_with_root"), authority)).isTrue();
        assertThat(trusts(command("print_login_with_root").with("SSL_CERT_FILE", "other.pem"), authority))
                .isFalse();
    }

    @Test
    void shadowStacksAreAnErrorBeforeHotSpotIsLoaded() throws Exception {
        assertThat(command("print_start_with_shadow_stacks").output()).contains("<CETCompat>false", "/CETCOMPAT:NO");
    }

    @Test
    void threadsOfWindowsEndAndACallAfterTheExitDoesNotHang() throws Exception {
        assertThat(command("threads_and_exit").output()).isEqualTo("closed");
    }
}
