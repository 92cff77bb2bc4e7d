package io.ibid.cli.scaffold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.cli.terminal.Installation;
import io.ibid.transfer.message.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The clone or the unpacked archive from which the command came. */
record IbidHome(Path root) {
    static final boolean IS_WINDOWS = File.separatorChar == '\\';

    static IbidHome ofThisProcess() throws IOException {
        Path root = Installation.root();
        IbidHome home = new IbidHome(root.toRealPath());
        if (!Files.isDirectory(home.examples()) || !Files.isDirectory(home.manual())) {
            throw CommandFailure.failure(
                    "the templates need the folders examples and docs in " + root + "; unpack the whole archive");
        }
        return home;
    }

    Path examples() {
        return root.resolve("examples");
    }

    Path manual() {
        return root.resolve("docs");
    }

    Path launcher() {
        if (isClone()) {
            return root.resolve("ibid");
        }
        return root.resolve(IS_WINDOWS ? "bin/ibid.bat" : "bin/ibid");
    }

    private boolean isClone() {
        return Files.exists(root.resolve("pom.xml"));
    }

    /** Returns the folders with the files that the template needs. A clone first builds those that are outdated. */
    ReleaseFolders provide(Template template) throws IOException, InterruptedException {
        if (!isClone()) {
            String user = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
            return new ReleaseFolders(List.of(root.resolve("..").normalize(), Path.of(user, "ibid-release")));
        }
        List<Path> folders = new ArrayList<>();
        if (!template.libraries().isEmpty()) {
            folders.add(build("libraries", template.libraries()));
        }
        if (!template.files().isEmpty()) {
            folders.add(build("package", template.packageOptions()));
        }
        return new ReleaseFolders(folders);
    }

    /** Runs {@code dev/distribution/template.sh}, which shows its own progress and errors. */
    private Path build(String kind, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher().toString(), "--build-for-template", kind));
        command.addAll(arguments);
        Process build =
                new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        String folder = new String(build.getInputStream().readAllBytes(), UTF_8).strip();
        if (build.waitFor() != 0) {
            throw CommandFailure.failure(
                    "the app's SDK was not built; fix the error above, or name a built release with --release");
        }
        return root.resolve(folder);
    }
}
