package io.ibid.suite;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.ibid.suite.SuiteOptions.OnePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Installs the tools and builds the native libraries that some long tests need. */
record LongSetup(Workspace workspace) {
    /** Sets up the tools for these tests. Without a tool, its tests are skipped, or fail in continuous integration. */
    void installTools(List<TestClass> tests) throws IOException, InterruptedException {
        Set<LongPart> parts =
                tests.stream().map(test -> LongPart.ofTest(test.path())).collect(toSet());
        boolean isOnePath = workspace.options().selection() instanceof OnePath;
        Set<LongPart> withSwift = isOnePath
                ? Set.of(LongPart.SWIFT)
                : Set.of(LongPart.SWIFT, LongPart.REACT_NATIVE, LongPart.LANGUAGES, LongPart.NATIVE, LongPart.ARCHIVES);
        if (!Collections.disjoint(parts, withSwift)) {
            install("Swift", "sdks/swift/toolchain.sh");
        }
        if (parts.contains(LongPart.FLUTTER)) {
            install("Flutter", "sdks/flutter/toolchain.sh");
        }
        if (parts.contains(LongPart.WINDOWS) || parts.contains(LongPart.TARGETS)) {
            install("Windows", "dev/targets/windows.sh");
        }
        if (parts.contains(LongPart.ARM) || parts.contains(LongPart.TARGETS)) {
            install("Arm", "dev/targets/arm64.sh");
        }
    }

    private void install(String tool, String path) throws IOException, InterruptedException {
        String script = workspace.root().resolve(path).toString();
        Path log = workspace.home("install-" + tool + ".log");
        if (LocalSystem.output(workspace.root(), List.of(script, "check")).isEmpty()) {
            System.err.println("Installing the tools for " + tool + ", which takes some minutes and up to 3 GB.");
            ProcessBuilder installer = new ProcessBuilder(script, "install")
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            if (installer.start().waitFor() != 0) {
                System.err.println("warning: installing the tools for " + tool + " has failed; see " + log);
            }
        }
    }

    /** Builds what a variant runs on, and returns Maven's options that name it, or nothing if that build has failed. */
    Optional<List<String>> prepare(TestVariant variant) throws IOException, InterruptedException {
        return switch (variant) {
            case ON_ROCKSDB -> Optional.of(rocksDbOptions());
            case ON_IMAGE -> buildLibrary("native", "image");
            case ON_ARM -> buildLibrary("native.arm", "image", "linux-arm64");
            case ON_LINKED -> buildLibrary("native.linked", "linked", "linux-x64");
            case ON_WINDOWS -> buildLibrary("native.windows", "linked", "windows-x64");
            default -> Optional.of(List.of());
        };
    }

    private List<String> rocksDbOptions() throws IOException {
        String jars = Stream.of(classPath("sdks/java-rocksdb", "ibid-peer").split(":"))
                .filter(jar -> jar.matches(".*/(ibid-peer|rocksdbjni)-[^/]*"))
                .collect(joining(","));
        return List.of("-Dibid.store=rocksdb", "-Dmaven.test.additionalClasspath=" + jars);
    }

    private Optional<List<String>> buildLibrary(String property, String kind, String... platform)
            throws IOException, InterruptedException {
        Path folder = workspace.home("test/" + property.replace('.', '-'));
        String script =
                workspace.root().resolve("hosts/native/" + kind + "/archive.sh").toString();
        List<String> command = new ArrayList<>(
                List.of(script, version(), classPath("hosts/native", "ibid-native"), folder.toString()));
        command.addAll(List.of(platform));
        if (!Files.exists(folder)
                && new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            LocalSystem.delete(List.of(folder));
            return Optional.empty();
        }
        return Optional.of(List.of("-Dibid." + property + "=" + folder));
    }

    private String classPath(String module, String artifact) throws IOException {
        Path target = workspace.root().resolve(module).resolve("target");
        return target.resolve(artifact + "-" + version() + ".jar") + ":"
                + Files.readString(target.resolve("classpath")).strip();
    }

    private String version() throws IOException {
        return XmlElement.read(workspace.root().resolve("pom.xml")).text("version");
    }
}
