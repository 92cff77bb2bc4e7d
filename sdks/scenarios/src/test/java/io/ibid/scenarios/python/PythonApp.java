package io.ibid.scenarios.python;

import io.ibid.runtime.version.Release;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.SdkPackage;
import io.ibid.testkit.Command;
import io.ibid.testkit.Reads;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder of an app that has only Python and the wheel. */
@Reads("docs/guide/python.md")
public record PythonApp(Path folder) {
    /** Installs the wheel as the guide says, within a folder that may be new. */
    public static PythonApp createIn(Path scratch) throws Exception {
        PythonApp app = new PythonApp(Files.createDirectories(scratch.resolve("my app")));
        app.shell(GuidePage.of("python").installation(writeRelease(scratch))).output();
        return app;
    }

    /** Returns a new folder with the wheel. */
    static Path writeRelease(Path scratch) throws Exception {
        Path release = Files.createDirectory(scratch.resolve("release"));
        SdkPackage.command(new PythonSdk().sources(), Release.VERSION, scratch, release)
                .output();
        return release;
    }

    public Command python(Object... arguments) {
        return isolate(Command.of(folder.resolve(".venv/bin/python")).arguments(arguments));
    }

    Command shell(String script) {
        return isolate(Command.shell("set -e\n" + script));
    }

    private Command isolate(Command command) {
        return command.in(folder)
                .with("PATH", PythonSdk.interpreter().getParent() + File.pathSeparator + System.getenv("PATH"))
                .without("PYTHONPATH")
                .without("IBID_LIBRARY")
                .without("LD_LIBRARY_PATH");
    }
}
