package io.ibid.scenarios.node;

import io.ibid.runtime.version.Release;
import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.scenarios.SdkPackage;
import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The npm package with {@code @ibid/native}, in Node. */
@Reads({"sdks/node", "docs/guide/web.md"})
public final class NodeSdk extends Sdk {
    public NodeSdk() {
        super("node");
    }

    @Override
    public Set<String> labels() {
        return Set.of("js", "node");
    }

    /** Unpacks both packages as npm would, so that the default suite needs no registry for them. */
    @Override
    protected DriverProgram build(Path output) throws Exception {
        Command.of("rm", "-rf", output.resolve("project")).output();
        Path project = Files.createDirectories(output.resolve("project"));
        Path modules = project.resolve("node_modules");
        unpack(packSdk(), modules.resolve("@ibid/sdk"));
        unpack(packNative(project), modules.resolve("@ibid/native"));
        Files.createSymbolicLink(modules.resolve("koffi"), NpmPackage.SOURCES.resolve("node_modules/koffi"));
        return driverIn(project);
    }

    /** Returns the driver of a project that has both packages. */
    static DriverProgram driverIn(Path project) throws Exception {
        return new DriverProgram(
                List.of(
                        Programs.requireNode().toString(),
                        NpmPackage.SOURCES.resolve("test/support/driver.mjs").toString(),
                        project.resolve("node_modules/@ibid/sdk/dist/index.js").toString()),
                Map.of());
    }

    static Path packSdk() throws Exception {
        return NpmPackage.build().resolveSibling("ibid-sdk-" + Release.VERSION + ".tgz");
    }

    /** Packs {@code @ibid/native} into the folder, with the library of the tests, and returns the file. */
    static Path packNative(Path folder) throws Exception {
        SdkPackage.command(new NodeSdk().sources(), Release.VERSION, folder, folder)
                .output();
        return folder.resolve("ibid-node-" + Release.VERSION + "-linux-x64.tgz");
    }

    private static void unpack(Path tarball, Path folder) throws Exception {
        Command.of("tar", "-xzf", tarball, "--strip-components=1", "-C", Files.createDirectories(folder))
                .output();
    }
}
