package io.ibid.scenarios.csharp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.version.Release;
import io.ibid.scenarios.NotesServer;
import io.ibid.scenarios.SdkPackage;
import io.ibid.scenarios.TaskListExample;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide and the example's page in new folders, which have only the package. */
@Tag("long")
final class CsharpPackageTest {
    private static final String PACKAGE = "IbidSDK." + Release.VERSION + ".nupkg";

    @TempDir
    static Path folder;

    private static Path packages;

    @BeforeAll
    static void writePackage() throws Exception {
        Programs.require("dotnet");
        packages = Files.createDirectory(folder.resolve("packages"));
        isolated(SdkPackage.command(new CsharpSdk().sources(), Release.VERSION, folder, packages))
                .output();
    }

    @Test
    void the_package_has_the_library_the_reference_and_the_licences() throws Exception {
        try (ZipFile zip = new ZipFile(packages.resolve(PACKAGE).toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName))
                    .contains("runtimes/linux-x64/native/libibid.so", "lib/net10.0/IbidSDK.xml")
                    .contains("licenses/README.md", "LICENSE");
        }
    }

    @Test
    void the_app_of_the_guide_is_shipped_without_its_build_and_its_package() throws Exception {
        Path machine = Files.createDirectory(folder.resolve("machine"));
        Path release = Files.createDirectory(machine.resolve("release"));
        Files.copy(packages.resolve(PACKAGE), release.resolve(PACKAGE));
        Path cache = machine.resolve("cache");
        // The test may not ask the public registry, which a new configuration names.
        String install = CsharpSdk.GUIDE
                .installation(release)
                .replace("new nugetconfig", "new nugetconfig && dotnet nuget remove source nuget");
        shell(install, machine).with("NUGET_PACKAGES", cache).output();
        Path app = machine.resolve("notes");
        Path elsewhere = folder.resolve("another machine");
        try (NotesServer server = new NotesServer(folder)) {
            Files.writeString(
                    app.resolve("Program.cs"),
                    server.withPort(CsharpSdk.GUIDE.blocks("csharp").getFirst()));
            shell(CsharpSdk.GUIDE.script("dotnet publish"), app)
                    .with("NUGET_PACKAGES", cache)
                    .output();
            Files.move(app.resolve("shipped"), elsewhere);
            shell("rm -r machine", folder).output();
            server.assertSync(List.of(
                    shell("exec dotnet notes.dll ann", elsewhere), shell("exec dotnet notes.dll bob", elsewhere)));
        }
        Files.delete(elsewhere.resolve("runtimes/linux-x64/native/libibid.so"));
        assertThat(shell("ulimit -c 0; dotnet notes.dll ann", elsewhere).run().output())
                .contains("DittoUnsupportedException: Loading libibid.so");
    }

    @Test
    void the_example_shares_its_list_with_java() throws Exception {
        Path app = Files.createDirectory(folder.resolve("example"));
        for (String file : List.of("Tasks.csproj", "TaskList.cs")) {
            Files.copy(Checkout.ROOT.resolve("examples/csharp").resolve(file), app.resolve(file));
        }
        Files.copy(packages.resolve(PACKAGE), app.resolve(PACKAGE));
        shell("dotnet build --output built", app).output();
        TaskListExample.assertSharesListWithJava(
                isolated(Command.of("dotnet", "built/Tasks.dll").in(app)), app);
    }

    private static Command shell(String script, Path workingFolder) {
        return isolated(Command.shell("set -e\n" + script).in(workingFolder));
    }

    /** NuGet's usual cache would keep the package of an earlier run, which has the same version. */
    private static Command isolated(Command dotnet) {
        return dotnet.with(CsharpSdk.QUIET)
                .with("NUGET_PACKAGES", folder.resolve("cache"))
                .without("LD_LIBRARY_PATH");
    }
}
