package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of a checkout. A script stands in for Maven and for Java where a test gets that far. */
@Reads({
    "ibid",
    ".ci/test.sh",
    "dev/site/docs.sh",
    "dev/suite/src/main",
    "dev/distribution/package.sh",
    "dev/distribution/template.sh",
    "dev/distribution/src/archive/libexec"
})
class LauncherTest {
    private record Ended(int code, String out, String err) {}

    @TempDir
    private Path folder;

    private Ended run(Path launcher, String... arguments) throws IOException, InterruptedException {
        return run(Map.of(), launcher, arguments);
    }

    /** Without HOME, as services are started, and with further variables. */
    private Ended run(Map<String, String> environment, Path launcher, String... arguments)
            throws IOException, InterruptedException {
        Path err = folder.resolve("err");
        Command.Result result = Command.of("bash", "--norc", launcher)
                .arguments((Object[]) arguments)
                .in(folder)
                .without("HOME")
                .with(environment)
                .errorsTo(err)
                .run();
        return new Ended(result.code(), result.output(), Files.readString(err));
    }

    private static Path launcher() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(folder.resolve("ibid"))) {
            folder = folder.getParent();
            if (folder == null) {
                throw new AssertionError("the tests run inside the project's folder");
            }
        }
        return folder.resolve("ibid");
    }

    @Test
    void the_tests_explain_themselves() throws Exception {
        Ended ended = run(launcher(), "test", "--help");
        assertThat(ended.code()).isZero();
        assertThat(ended.out()).startsWith("Usage: ./ibid test").contains("Example: ./ibid test --quick");
    }

    @Test
    void the_tests_refuse_what_they_do_not_know() throws Exception {
        Ended ended = run(launcher(), "test", "--fast");
        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).isEqualTo("error: unknown option for test: --fast; see ./ibid test --help\n");
    }

    @Test
    void the_launcher_may_be_reached_by_links() throws Exception {
        Path first = Files.createSymbolicLink(folder.resolve("first"), launcher());
        Path second = Files.createSymbolicLink(folder.resolve("second"), folder.relativize(first));
        assertThat(run(second, "test", "--help").code()).isZero();
    }

    @Test
    void the_launcher_ignores_cdpath() throws Exception {
        Files.createSymbolicLink(folder.resolve("checkout"), launcher().getParent());
        assertThat(run(Map.of("CDPATH", folder.toString()), Path.of("checkout/ibid"), "test", "--help")
                        .code())
                .isZero();
    }

    @Test
    void a_copy_of_the_launcher_says_that_it_needs_its_checkout() throws Exception {
        Ended ended = run(Files.copy(launcher(), folder.resolve("ibid")), "--help");
        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).contains("works only inside a checkout");
    }

    @Test
    void a_folder_that_cannot_be_written_is_rejected_before_the_build() throws Exception {
        Files.writeString(folder.resolve("file"), "");
        assertThat(run(launcher(), "package", "--out", "file"))
                .isEqualTo(new Ended(2, "", "error: --out file is not a folder that can be written to\n"));
        assertThat(run(launcher(), "install", "--javadoc", "--repository=file/below"))
                .isEqualTo(new Ended(2, "", "error: --repository file/below is not a folder that can be written to\n"));
    }

    @Test
    void the_sdk_of_a_template_is_built_again_only_after_a_change_or_a_failure() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckout();
        Files.writeString(launcher.resolveSibling("pom.xml"), "  <version>1.2</version>\n");
        Files.createDirectories(launcher.resolveSibling("hosts/wasm"));
        writeScript(jdk.resolve("bin/npm"), "mkdir -p target");
        writeScript(jdk.resolve("bin/node"), "if [ $1 = --version ]; then echo v26.0.0; else sh $1; fi");
        Path source = launcher.resolveSibling("sdks/js/build.mjs");
        Callable<Ended> build = () -> run(environment, launcher, "--build-for-template", "package", "--npm");

        writeScript(source, "echo first >target/ibid-sdk-1.2.tgz");
        String built = build.call().out();
        assertThat(build.call()).isEqualTo(new Ended(0, built, ""));

        writeScript(source, "exit 1");
        assertThat(build.call().code()).isOne();
        assertThat(build.call().code()).isOne();

        writeScript(source, "echo second >target/ibid-sdk-1.2.tgz");
        assertThat(build.call().out()).isEqualTo(built);
        assertThat(launcher.resolveSibling(built.strip() + "/ibid-sdk-1.2.tgz")).hasContent("second");
    }

    @Test
    void an_sdk_is_packaged_by_its_script_from_the_native_library() throws Exception {
        Map<String, String> environment = withFakeMaven(fakeJdk(25), Map.of());
        Path launcher = fakeCheckout();
        Files.writeString(launcher.resolveSibling("pom.xml"), "  <version>1.2</version>\n");
        writeScript(launcher.resolveSibling("hosts/native/image/requirements.sh"), "check_image_requirements() { :; }");
        writeScript(
                launcher.resolveSibling("hosts/native/image/archive.sh"), "mkdir -p \"$3\" && echo library >\"$3/so\"");
        writeScript(
                launcher.resolveSibling("sdks/go/package.sh"), "cp \"$IBID_NATIVE/so\" \"$IBID_OUT/go-$IBID_VERSION\"");
        writeScript(launcher.resolveSibling("sdks/rust/package.sh"), "# requires: sh no-such-program");
        writeScript(launcher.resolveSibling("sdks/zig/package.sh"), "echo no luck; exit 1");
        Path out = folder.toRealPath().resolve("my packages");

        assertThat(run(environment, launcher, "package", "--native", "--out", out.toString())
                        .out())
                .isEqualTo(out.resolve("ibid-native-1.2-linux-x64.tar.gz") + "\n");
        assertThat(run(environment, launcher, "package", "--sdk=go", "--out", out.toString())
                        .out())
                .isEqualTo(out.resolve("go-1.2") + "\n");
        assertThat(out.resolve("go-1.2")).hasContent("library");

        assertThat(run(environment, launcher, "package", "--sdk", "zig").err())
                .contains("no luck", "error: packaging the SDK zig failed");
        assertThat(run(environment, launcher, "package", "--sdk", "rust"))
                .isEqualTo(new Ended(
                        2, "", "error: package --sdk rust needs no-such-program, which is not on the PATH\n"));
        assertThat(run(environment, launcher, "package", "--sdk", "cobol"))
                .isEqualTo(new Ended(2, "", "error: there is no SDK cobol to package; choose one of: go rust zig\n"));
        assertThat(run(environment, launcher, "package", "--native", "--npm"))
                .isEqualTo(
                        new Ended(
                                2,
                                "",
                                "error: package takes only one of --all, --maven, --npm, --react-native, --native and --sdk\n"));
    }

    @Test
    void packaging_commands_read_their_options_without_a_build() throws Exception {
        Map<String, String> environment = withFakeMaven(fakeJdk(25), Map.of());
        Path launcher = fakeCheckout();
        for (String command : List.of("package", "install")) {
            assertThat(run(environment, launcher, command, "--help").out()).startsWith("Usage: ./ibid " + command);
            assertThat(run(environment, launcher, command, "--fast"))
                    .isEqualTo(new Ended(
                            2,
                            "",
                            "error: unknown option for %1$s: --fast; see ./ibid %1$s --help\n".formatted(command)));
        }
        assertThat(run(environment, launcher, "package", "--out").err()).startsWith("error: --out needs a value");
        assertThat(launcher.resolveSibling(".ibid")).doesNotExist();
    }

    @Test
    void the_simulator_is_built_only_for_a_command_that_needs_it() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path maven = jdk.resolve("bin/mvn");
        Files.writeString(maven, Files.readString(maven) + "[ $1 = --version ] || echo \"$*\" >>builds\n");
        Path launcher = fakeCheckout();

        for (String command : List.of("status", "--help", "simulate", "bench", "status")) {
            run(environment, launcher, command);
        }

        assertThat(Files.readAllLines(launcher.resolveSibling("builds")))
                .map(arguments -> arguments.contains("-Dibid.productOnly"))
                .containsExactly(true, false);
    }

    @Test
    void install_prints_the_lines_that_find_its_repository() throws Exception {
        Map<String, String> environment = withFakeMaven(fakeJdk(25), Map.of());
        Path launcher = fakeCheckout();
        String url = "file://" + folder.toRealPath() + "/R%26D%20libraries";
        assertThat(run(environment, launcher, "install", "--repository", "R&D libraries")
                        .out())
                .contains("<url>" + url + "</url>", "maven(uri(\"" + url + "\"))")
                .doesNotContain("mavenLocal");
        assertThat(run(environment, launcher, "install").out()).contains("mavenLocal()");
    }

    @Test
    void a_release_is_delivered_whole_or_not_at_all() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckoutOfARelease(jdk.resolve("bin"));
        Path builds = launcher.resolveSibling("builds");
        Path out = folder.resolve("a release");
        String[] release = {"package", "--all", "--out", "a release"};

        writeScript(launcher.resolveSibling("sdks/zig/package.sh"), "# requires: no-zig sh no-linker");
        assertThat(run(environment, launcher, release)).isEqualTo(new Ended(2, "", """
            error: package --all needs no-zig, which is not on the PATH (for the SDK zig)
            error: package --all needs no-linker, which is not on the PATH (for the SDK zig)
            """));
        assertThat(builds).doesNotExist();

        writeScript(launcher.resolveSibling("sdks/zig/package.sh"), "echo zig >\"$IBID_OUT/zig\"");
        Ended whole = run(environment, launcher, release);
        assertThat(whole.code()).as(whole.err()).isZero();
        assertThat(whole.err()).contains("[1/7, ", "[7/7, ");
        assertThat(builds).hasContent("maven\nimage");
        assertThat(launcher.resolveSibling("docs-options")).content().contains("--strict --api");
        assertThat(out.toFile().list())
                .containsExactlyInAnyOrder(
                        "ibid-1.2.tar.gz",
                        "ibid-1.2.zip",
                        "ibid-1.2.cdx.json",
                        "ibid-maven-1.2.tar.gz",
                        "ibid-sdk-1.2.tgz",
                        "ibid-react-native-1.2.tgz",
                        "ibid-native-1.2-linux-x64.tar.gz",
                        "ibid-symbols-1.2-linux-x64.tar.gz",
                        "go",
                        "zig",
                        "SHA256SUMS");
        Command verification = Command.of("sha256sum", "-c", "SHA256SUMS").in(out);
        assertThat(verification.output()).hasLineCount(10);

        writeScript(launcher.resolveSibling("sdks/go/package.sh"), "echo newer >\"$IBID_OUT/go\"");
        writeScript(launcher.resolveSibling("sdks/zig/package.sh"), "exit 1");
        assertThat(run(environment, launcher, release).code()).isEqualTo(1);
        assertThat(out.toFile().list()).hasSize(11);
        assertThat(verification.output()).hasLineCount(10);
    }

    @Test
    void without_python_only_the_site_and_a_whole_release_are_refused() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckoutOfARelease(jdk.resolve("bin"));
        Files.writeString(
                launcher.resolveSibling("dev/site/docs.sh"),
                Files.readString(launcher().resolveSibling("dev/site/docs.sh")));
        for (String version : List.of("3", "3.15")) {
            writeScript(jdk.resolve("bin/python" + version), "exit 1");
        }

        assertThat(run(environment, launcher, "docs", "--help").out()).startsWith("Usage: ./ibid docs");
        assertThat(run(environment, launcher, "docs").err())
                .startsWith("error: the site needs Python 3.15")
                .contains("docs/README.md");
        assertThat(run(environment, launcher, "package", "--all").err())
                .startsWith("error: package --all needs Python 3.15");
        Ended archives = run(environment, launcher, "package");
        assertThat(archives.code()).isZero();
        assertThat(archives.err()).contains("only as Markdown, because the site needs Python 3.15");
        assertThat(folder.resolve("ibid-1.2.zip")).exists();
    }

    @Test
    void a_release_adds_its_targets_to_this_machines_platform() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckoutWithTargets(jdk);

        Ended ended = run(
                environment,
                launcher,
                "package",
                "--all",
                "--out=out",
                "--target=windows-x64",
                "--target",
                "linux-arm64",
                "--target=windows-x64");

        assertThat(ended.code()).as(ended.err()).isZero();
        assertThat(ended.err()).contains("[9/9, ", "the SDK go has no package for windows-x64");
        assertThat(launcher.resolveSibling("builds")).hasContent("maven\nimage\nlinked windows-x64\nimage");
        assertThat(folder.resolve("out").toFile().list())
                .filteredOn(name -> name.contains("64"))
                .containsExactlyInAnyOrder(
                        "ibid-native-1.2-linux-x64.tar.gz",
                        "ibid-native-1.2-linux-arm64.tar.gz",
                        "ibid-native-1.2-windows-x64.tar.gz",
                        "ibid-symbols-1.2-linux-x64.tar.gz",
                        "ibid-symbols-1.2-linux-arm64.tar.gz",
                        "go-linux-x64",
                        "go-linux-arm64");
        assertThat(folder.resolve("out/nuget")).hasContent("linux-arm64\nlinux-x64\nwindows-x64");
    }

    @Test
    void a_target_that_cannot_be_built_is_rejected_before_the_build() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckoutWithTargets(jdk);
        writeScript(launcher.resolveSibling("dev/targets/windows.sh"), "exit 1");
        writeScript(launcher.resolveSibling("sdks/zig/package.sh"), "# requires for linux-arm64: no-zig");
        Map<String, String> errors = Map.of(
                "--native --target", "--target needs a value",
                "--npm --target windows-x64", "need --native, --sdk or --all",
                "--native --target macos-arm64", "choose one of: linux-x64 linux-arm64 windows-x64",
                "--native --linked --target linux-arm64", "only this machine's platform",
                "--native --target windows-x64", "windows.sh install",
                "--sdk zig --target linux-arm64", "needs no-zig",
                "--sdk go --target windows-x64", "the SDK go has no package for windows-x64");

        for (Map.Entry<String, String> error : errors.entrySet()) {
            Ended ended = run(environment, launcher, ("package " + error.getKey()).split(" "));
            assertThat(ended.err()).contains(error.getValue());
            assertThat(ended.code()).isEqualTo(2);
        }
        assertThat(launcher.resolveSibling("builds")).doesNotExist();
    }

    @Test
    void every_other_system_links_a_runtime_from_its_own_jdk() throws Exception {
        Path jdk = fakeJdk(25);
        Map<String, String> environment = withFakeMaven(jdk, Map.of());
        Path launcher = fakeCheckoutWithTargets(jdk);

        run(environment, launcher, "package", "--native", "--linked");
        writeScript(jdk.resolve("bin/uname"), "[ \"$1\" = -m ] && echo aarch64 || echo Linux");
        run(environment, launcher, "package", "--native");
        writeScript(jdk.resolve("bin/getconf"), "exit 1");
        run(environment, launcher, "package", "--native");
        writeScript(jdk.resolve("bin/uname"), "[ \"$1\" = -m ] && echo arm64 || echo Darwin");
        run(environment, launcher, "package", "--native");

        for (String platform : List.of("linux-x64", "linux-arm64", "linux-arm64-musl", "macos-arm64")) {
            assertThat(Files.readAllLines(launcher.resolveSibling("builds"))).contains("linked " + platform);
            assertThat(folder.resolve("ibid-native-1.2-" + platform + ".tar.gz"))
                    .isNotEmptyFile();
        }
    }

    private Path fakeCheckoutWithTargets(Path jdk) throws IOException {
        Path launcher = fakeCheckoutOfARelease(jdk.resolve("bin"));
        for (String file :
                List.of("bin/cc", "bin/x86_64-w64-mingw32-gcc-posix", "bin/jlink", "include/jni.h", "jmods/base")) {
            writeScript(jdk.resolve(file), "");
        }
        writeScript(launcher.resolveSibling("dev/targets/windows.sh"), "");
        writeScript(
                launcher.resolveSibling("hosts/native/linked/archive.sh"),
                "mkdir \"$3\" && echo linked $4 >>\"${0%/hosts/*}/builds\"");
        writeScript(
                launcher.resolveSibling("sdks/go/package.sh"),
                "# unsupported: *-musl windows-*\ntouch \"$IBID_OUT/go-$IBID_PLATFORM\"");
        writeScript(
                launcher.resolveSibling("sdks/csharp/package.sh"),
                "# platforms: together\nls \"$IBID_NATIVES\" >\"$IBID_OUT/nuget\"");
        return launcher;
    }

    /** Adds scripts for Maven, Node and the image to {@code programs} and to a checkout. Builds append to its file {@code builds}. */
    private Path fakeCheckoutOfARelease(Path programs) throws IOException {
        Path launcher = fakeCheckout();
        Files.writeString(launcher.resolveSibling("pom.xml"), "  <version>1.2</version>\n");
        writeScript(programs.resolve("mvn"), """
            [ "$1" != --version ] || exec echo "Apache Maven 3.10.0"
            echo maven >>builds
            mkdir -p dev/distribution/target/fast hosts/native/target/fast .ibid/package/ibid-maven sdks/js/target
            touch dev/distribution/target/fast/ibid-1.2.tar.gz dev/distribution/target/fast/ibid-1.2.zip
            case "$*" in *deploy*,sbom*cyclonedx:*) mkdir -p target/fast && touch target/fast/ibid-1.2.cdx.json ;; esac
            touch hosts/native/target/fast/classpath""");
        writeScript(
                programs.resolve("node"), "[ \"$1\" = --version ] && echo v26.0.0 || touch target/ibid-sdk-1.2.tgz");
        writeScript(programs.resolve("npm"), "");
        writeScript(launcher.resolveSibling("sdks/js/react-native/pack.sh"), "touch \"$4\"");
        writeScript(launcher.resolveSibling("dev/site/docs.sh"), """
            missing_for_site() { :; }
            run_docs() { echo "$*" >"$root/docs-options"; }""");
        writeScript(launcher.resolveSibling("hosts/native/image/requirements.sh"), "check_image_requirements() { :; }");
        writeScript(
                launcher.resolveSibling("hosts/native/image/archive.sh"),
                "mkdir \"$3\" \"$3.symbols\" && echo image >>\"${0%/hosts/*}/builds\"");
        writeScript(launcher.resolveSibling("sdks/go/package.sh"), "echo go >\"$IBID_OUT/go\"");
        return launcher;
    }

    @Test
    void java_takes_text_as_utf_8_where_no_locale_says_so() throws Exception {
        Map<String, String> environment = withFakeMaven(fakeJdk(25), Map.of("LC_ALL", "C"));
        assertThat(run(environment, fakeCheckout(), "status").out()).isEqualTo("Java 25 in C.UTF-8\n");
    }

    @Test
    void java_home_wins_over_a_newer_jdk_unless_it_is_too_old() throws Exception {
        Path launcher = fakeCheckout();
        Path newer = fakeJdk(999);
        assertThat(run(withFakeMaven(newer, Map.of("JAVA_HOME", fakeJdk(25).toString())), launcher, "status")
                        .out())
                .startsWith("Java 25 ");
        assertThat(run(withFakeMaven(newer, Map.of("JAVA_HOME", fakeJdk(24).toString())), launcher, "status")
                        .out())
                .startsWith("Java 999 ");
    }

    @Test
    void only_a_changed_source_causes_a_build_whatever_its_date() throws Exception {
        Map<String, String> environment = withFakeMaven(fakeJdk(25), Map.of());
        Path launcher = fakeCheckout();
        Path source =
                Files.createDirectories(launcher.resolveSibling("cli/src/main")).resolve("Main.java");
        FileTime future = FileTime.from(Instant.parse("2100-01-01T00:00:00Z"));
        Files.setLastModifiedTime(Files.writeString(source, "first"), future);
        assertThat(run(environment, launcher, "status").err()).startsWith("building Ibid,");
        assertThat(run(environment, launcher, "status").err()).isEmpty();
        Files.setLastModifiedTime(Files.writeString(source, "other"), future);
        assertThat(run(environment, launcher, "status").err()).startsWith("building Ibid again");
    }

    @Test
    void commands_start_from_the_class_cache_that_their_java_can_write() throws Exception {
        Path launcher = fakeCheckout();
        Path jdk = fakeCachingJdk(25);

        assertThat(run(withFakeMaven(jdk, Map.of()), launcher, "status").out())
                .contains(" -XX:+VerifySharedSpaces -XX:")
                .containsPattern("-XX:AOTCache=.*-25.aot");
        assertThat(run(withFakeMaven(jdk, Map.of("IBID_JAVA_OPTIONS", "-Xshare:off")), launcher, "status")
                        .out())
                .contains("-Xshare:off")
                .doesNotContain("classes-");
    }

    @Test
    void an_archive_on_java_21_starts_from_a_shared_archive() throws Exception {
        Path root = fakeArchive();
        Map<String, String> environment = Map.of("JAVA_HOME", fakeCachingJdk(21).toString());

        run(environment, root.resolve("libexec/cache-classes.sh"));

        assertThat(run(environment, root.resolve("bin/ibid")).out())
                .containsPattern(" -XX:\\+VerifySharedSpaces -XX:SharedArchiveFile=.*-21.jsa");
    }

    @Test
    void an_archive_ignores_the_class_cache_of_other_jars_or_another_java() throws Exception {
        Path root = fakeArchive();
        Path jar = root.resolve("lib/ibid.jar");
        Path jdk = fakeCachingJdk(25);
        Map<String, String> environment = Map.of("JAVA_HOME", jdk.toString());
        FileTime packed = FileTime.fromMillis(0);
        Files.setLastModifiedTime(Files.writeString(jar, "first"), packed);
        List<Callable<Path>> changes = List.of(
                () -> Files.setLastModifiedTime(Files.writeString(jar, "the second"), packed),
                () -> Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n"),
                () -> Files.setLastModifiedTime(jar, FileTime.from(Instant.now().plusSeconds(3_600))));

        for (Callable<Path> change : changes) {
            run(environment, root.resolve("libexec/cache-classes.sh"));
            assertThat(run(environment, root.resolve("bin/ibid")).out())
                    .contains(" -XX:+VerifySharedSpaces -XX:AOTCache=");

            change.call();

            assertThat(run(environment, root.resolve("bin/ibid")).out())
                    .contains(
                            "io.ibid.cli.Main",
                            "-Dibid.classCache=" + root.toRealPath().resolve("libexec/classes-"))
                    .doesNotContain("AOTCache");
        }
    }

    /** A missing folder stands for a read-only one, to which root could still write. */
    @Test
    void the_class_cache_of_a_read_only_installation_lies_in_the_users_cache() throws Exception {
        Path script = folder.resolve("name");
        writeScript(script, """
            . "$1" && find_java java && name_class_cache missing missing && echo "$class_cache"
            """);
        String functions = launcher()
                .resolveSibling("dev/distribution/src/archive/libexec/java.sh")
                .toString();
        Map<String, String> environment =
                new HashMap<>(Map.of("JAVA_HOME", fakeJdk(25).toString(), "XDG_CACHE_HOME", ""));
        assertThat(run(environment, script, functions).out()).startsWith("missing/classes-");
        environment.put("HOME", folder.toString());
        assertThat(run(environment, script, functions).out()).startsWith(folder + "/.cache/ibid/classes-");
        environment.put("XDG_CACHE_HOME", folder.toString());
        assertThat(run(environment, script, functions).out()).startsWith(folder + "/ibid/classes-");
    }

    /** A JDK whose java prints its arguments, and writes a class cache on request. */
    private Path fakeArchive() throws IOException {
        Path root = folder.resolve("an archive");
        for (String file : List.of("bin/ibid", "libexec/java.sh", "libexec/cache-classes.sh")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.copy(launcher().resolveSibling("dev/distribution/src/archive/" + file), root.resolve(file));
        }
        Files.createFile(Files.createDirectory(root.resolve("lib")).resolve("ibid.jar"));
        return root;
    }

    private Path fakeCachingJdk(int version) throws IOException {
        Path jdk = fakeJdk(version);
        writeScript(jdk.resolve("bin/java"), """
            for cache; do :; done
            case "$*" in *ClassCacheWriter*) echo classes >"$cache" ;; esac
            echo "$*"
            """);
        return jdk;
    }

    /** Copies the launcher's files into a folder without sources, and returns the launcher. */
    private Path fakeCheckout() throws IOException {
        Path root = folder.resolve("a checkout");
        for (String file : List.of(
                "ibid",
                "dev/distribution/package.sh",
                "dev/distribution/template.sh",
                "hosts/native/linked/requirements.sh",
                "dev/distribution/src/archive/libexec/java.sh")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.copy(launcher().resolveSibling(file), root.resolve(file));
        }
        return root.resolve("ibid");
    }

    /** A JDK whose programs print its version and their locale. */
    private Path fakeJdk(int version) throws IOException {
        Path jdk = folder.resolve("jdk " + version);
        for (String program : List.of("java", "javac")) {
            writeScript(jdk.resolve("bin").resolve(program), "echo \"Java " + version + " in $LC_ALL\"");
        }
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + ".0.1\"\n");
        return jdk;
    }

    /** An environment with this JDK first on the PATH, and with a Maven that builds empty jars. */
    private Map<String, String> withFakeMaven(Path jdk, Map<String, String> overrides) throws IOException {
        writeScript(jdk.resolve("bin/mvn"), """
            echo "Apache Maven 3.10.0"
            for target in cli/target/fast hosts/native/target/fast sdks/java-rocksdb/target/fast; do
              mkdir -p $target && touch $target/empty.jar $target/classpath
            done""");
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_HOME", "");
        environment.put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));
        environment.putAll(overrides);
        return environment;
    }

    private static void writeScript(Path file, String commands) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
