package io.ibid.scenarios.python;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The Python SDK. Its driver runs with only cbor2. */
@Reads({"sdks/python", "hosts/native/error-codes.tsv"})
public final class PythonSdk extends Sdk {
    private static final Path ENVIRONMENTS = Checkout.ROOT.resolve("sdks/scenarios/target/python");

    public PythonSdk() {
        super("python");
    }

    static Path interpreter() {
        return Programs.require("python3");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        return new DriverProgram(
                List.of(
                        install(interpreter(), "cbor2").toString(),
                        sources().resolve("tests/driver.py").toString()),
                variables());
    }

    /** Returns a command of Python in the SDK's folder. It can import the SDK, and the tools of the tests. */
    public Command python(Object... arguments) throws Exception {
        return withTools(interpreter()).arguments(arguments);
    }

    Command withTools(Path interpreter) throws Exception {
        return Command.of(install(interpreter, Files.readString(sources().resolve("requirements.txt"))))
                .in(sources())
                .with(variables());
    }

    private Map<String, String> variables() throws Exception {
        Map<String, String> variables = new HashMap<>(NativeLibrary.variables());
        variables.put("PYTHONPATH", sources().resolve("src").toString());
        return variables;
    }

    /** Returns the interpreter of a virtual environment with these requirements, which later runs use again. */
    private static synchronized Path install(Path interpreter, String requirements) throws Exception {
        String name = Integer.toHexString((interpreter.toRealPath() + requirements).hashCode());
        Path folder = Files.createDirectories(ENVIRONMENTS).resolve(name);
        Path python = folder.resolve("bin/python");
        try (FileChannel file = FileChannel.open(ENVIRONMENTS.resolve(name + ".lock"), CREATE, WRITE);
                FileLock lock = file.lock()) {
            if (!Files.exists(folder.resolve("complete"))) {
                Command.of(interpreter, "-m", "venv", "--clear", "--without-pip", folder)
                        .output();
                Command.of(interpreter, "-m", "pip", "--python", python, "install", "--no-compile")
                        .arguments("--only-binary=:all:", "--requirement")
                        .arguments(Files.writeString(folder.resolve("requirements.txt"), requirements))
                        .output();
                Files.createFile(folder.resolve("complete"));
            }
        }
        return python;
    }
}
