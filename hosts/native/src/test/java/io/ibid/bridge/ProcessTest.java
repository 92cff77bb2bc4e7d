package io.ibid.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.NativeLibrary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cases of {@code process_test.c}. They have no sanitizer, which would change the process itself. */
@Tag("slow")
class ProcessTest {
    private static final int NO_CHROOT = 77;

    /**
     * HotSpot loads the JDK's C libraries and starts its threads itself, so only the image can redirect their calls. It
     * handles the faults, SIGUSR2, SIGXFSZ and SIGRTMAX-2, and adds to what a core dump holds.
     */
    private static final Pattern CHANGED_BY_HOTSPOT = Pattern.compile("\\w+ [+-] (action of signal (4|7|8|11|12|25|62):"
            + "|inheritable descriptor|thread takes signals|threads born with open signals|coredump_filter).*");

    @TempDir
    private static Path programs;

    @TempDir
    private Path folder;

    @BeforeAll
    static void compile() throws Exception {
        CPrograms.plain(CPrograms.MODULE.resolve("src/test/c/process_test.c"), programs.resolve("process_test"));
    }

    private static void assumeImage() {
        assumeTrue(NativeLibrary.isImage(), "only ./ibid test --long native builds images");
    }

    private Command command(String name) throws Exception {
        return CPrograms.command(programs.resolve("process_test")).arguments(name, FreePort.choose());
    }

    private String outputOf(Command command) throws Exception {
        Path errors = folder.resolve("stderr");
        Command.Result result = command.in(folder).errorsTo(errors).run();
        assumeTrue(result.code() != NO_CHROOT, "this user may not call chroot");
        assertThat(result.code()).as(Files.readString(errors)).isZero();
        return result.output();
    }

    @Test
    void theWholeStateOfTheProcessStaysAsItWas() throws Exception {
        assertThat(outputOf(command("whole_state")).lines())
                .filteredOn(change -> NativeLibrary.isImage()
                        || !CHANGED_BY_HOTSPOT.matcher(change).matches())
                .isEmpty();
    }

    /** Such a thread blocks in a system call, from which the JDK would wake it with a signal. */
    @Test
    @Tag("long")
    void theImageClosesASocketOnWhichAPlatformThreadWaits() throws Exception {
        assumeImage();
        assertThat(outputOf(command("whole_state").with("IBID_RUNTIME_OPTIONS", "-Dibid.virtualThreads=false")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"all_signals_blocked", "floating_point", "closed_before_the_start", "lacks_of_the_c_layer"})
    void passes(String name) throws Exception {
        assertThat(outputOf(command(name))).isEmpty();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "signal_blocked_late",
                "closed_after_the_start",
                "lacks_at_the_start",
                "small_address_space",
                "least_address_space",
                "empty_root"
            })
    void passesOnTheImage(String name) throws Exception {
        assumeImage();
        assertThat(outputOf(command(name))).isEmpty();
    }

    @Test
    @Tag("long")
    void withTheSuppressionsThreadSanitizerReportsOnlyTheRacesOfTheApp() throws Exception {
        assumeImage();
        Path source = CPrograms.MODULE.resolve("src/test/c/image/races.c");
        Path program = CPrograms.plain(source, folder.resolve("races"), "-fsanitize=thread");
        String options = "suppressions='" + NativeLibrary.folder().resolve("share/ibid/tsan.supp") + "'";
        assertThat(outputOf(CPrograms.command(program).with("TSAN_OPTIONS", options)))
                .isEmpty();

        Path report = folder.resolve("report");
        Command racing = CPrograms.command(program).arguments("race").with("TSAN_OPTIONS", options);
        assertThat(racing.in(folder).errorsTo(report).run().code()).isEqualTo(66);
        assertThat(report).content().contains("data race", "handed_over");
    }
}
