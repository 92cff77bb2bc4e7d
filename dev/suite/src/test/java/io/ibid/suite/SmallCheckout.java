package io.ibid.suite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A checkout with a script in Maven's place. The script records its arguments, and fails a test that says "fault". */
@Reads({"ibid", ".ci", "dev/distribution/src/archive/libexec/java.sh"})
final class SmallCheckout {
    private static final String MAVEN = """
        #!/bin/sh
        [ "$1" != --version ] || exec echo "Apache Maven 3.10.0"
        case "$*" in
          *verify) printf '%s\\n' "$@" >.ibid/build-arguments
            for module in */*/pom.xml .mvn/format/pom.xml; do module=${module%/*}; echo "[INFO] --- compile @ ibid-${module#*/} ---"; done
            . .ibid/on-build; exit ;;
        esac
        tags=all
        for argument; do
          case $argument in
            -Dsurefire.includesFile=*) classes=${argument#*=} ;;
            -Dibid.tags.excluded=!long) tags=long ;;
            -Dibid.tags.excluded=*slow) tags=quick ;;
            surefire:test@*) execution=${argument#*@} ;;
          esac
        done
        sed "s|^|$execution $tags |" "$classes" >>.ibid/asked
        for class in $(sed 's/.java$//' "$classes"); do
          source=$(echo */*/src/test/*/$class.*) name=$(echo $class | tr / .)
          reports=${source%/src/*}/target/surefire-reports
          [ $execution != alone ] || name=$name-alone
          mkdir -p $reports
          echo "<testsuite><testcase>$(sed -n 's|.*fault.*|<failure/>|p' $source)</testcase></testsuite>" >$reports/TEST-$name.xml
        done
        . .ibid/on-test
        """;

    private final Path root;
    private final StringBuilder modules = new StringBuilder();

    SmallCheckout(Path folder) throws IOException {
        root = folder.toRealPath();
        copy(".ci/programs");
        writeScript(".ibid/bin/mvn", MAVEN);
        write(".gitignore", ".ibid\ntarget\n");
        write(".ibid/asked", "");
        onBuild("true");
        onTest("true");
    }

    Path resolve(String file) {
        return root.resolve(file);
    }

    /** Adds a module, whose artifact is named after the end of its folder. */
    void addModule(String folder, String... dependencies) throws IOException {
        String used = Stream.of(dependencies)
                .map("<dependency><groupId>io.ibid</groupId><artifactId>%s</artifactId></dependency>"::formatted)
                .collect(joining());
        write(
                folder + "/pom.xml",
                "<project><artifactId>ibid-" + folder.split("/")[1] + "</artifactId>" + used + "</project>");
        modules.append("<module>" + folder + "</module>");
        write("pom.xml", "<project><version>1.2</version><modules>" + modules + "</modules></project>");
    }

    Path write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        return Files.writeString(root.resolve(file), text);
    }

    void writeScript(String file, String text) throws IOException {
        assertThat(write(file, text).toFile().setExecutable(true)).isTrue();
    }

    private void copy(String file) throws IOException {
        write(file, Files.readString(Checkout.ROOT.resolve(file)));
    }

    /** Sets the shell commands with which the build ends. */
    void onBuild(String commands) throws IOException {
        write(".ibid/on-build", commands);
    }

    void onTest(String commands) throws IOException {
        write(".ibid/on-test", commands);
    }

    void git(String... arguments) throws IOException, InterruptedException {
        Command.of("git", "-c", "user.name=test", "-c", "user.email=test@example.com")
                .arguments((Object[]) arguments)
                .in(root)
                .output();
    }

    void commit() throws IOException, InterruptedException {
        git("add", ".");
        git("commit", "--no-gpg-sign", "-m", "Change");
    }

    /** Runs the command in this JVM. */
    Command.Result test(String... arguments) throws IOException, InterruptedException {
        write(".ibid/build-arguments", "");
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (PrintStream both = new PrintStream(printed, true, UTF_8)) {
            System.setOut(both);
            System.setErr(both);
            int code = SuiteMain.run(root, resolve(".ibid/bin/mvn"), List.of(arguments));
            return new Command.Result(code, printed.toString(UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    /** Returns the command that runs the tests through the real launcher. */
    Command launcher() throws IOException {
        for (String file : List.of("ibid", ".ci/test.sh", "dev/distribution/src/archive/libexec/java.sh")) {
            copy(file);
        }
        Files.createDirectories(resolve("dev/suite/src"));
        Files.createSymbolicLink(resolve("dev/suite/src/main"), Checkout.ROOT.resolve("dev/suite/src/main"));
        return Command.of("bash", resolve("ibid"), "test")
                .with("PATH", resolve(".ibid/bin") + ":" + System.getenv("PATH"));
    }

    /** Returns the execution, the tags and the name of each class that has run since the last call. */
    List<String> takeAsked() throws IOException {
        List<String> asked = Files.readAllLines(resolve(".ibid/asked"));
        write(".ibid/asked", "");
        return asked;
    }

    /** Returns the arguments of the last run's build, which are none if it needed no build. */
    List<String> buildArguments() throws IOException {
        return Files.readAllLines(resolve(".ibid/build-arguments"));
    }

    String buildProperty(String name) throws IOException {
        String prefix = "-D" + name + "=";
        return buildArguments().stream()
                .filter(argument -> argument.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }
}
