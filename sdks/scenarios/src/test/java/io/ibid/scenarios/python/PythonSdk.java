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
import java.util.Optional;

/** The Python SDK. Its driver runs on the oldest Python, with only cbor2, and the tools run on the newest. */
@Reads({"sdks/python", "hosts/native/error-codes.tsv"})
public final class PythonSdk extends Sdk {
    private static final Path ENVIRONMENTS = Checkout.ROOT.resolve("sdks/scenarios/target/python");

    public PythonSdk() {
        super("python");
    }

    /** Returns the oldest interpreter that the SDK supports. */
    public static Path oldest() {
        return interpreter("python-3.10", "IBID_OLDEST_PYTHON", "/opt/python-3.10/bin/python3");
    }

    public static Path newest() {
        return interpreter("python-3.15", "IBID_NEWEST_PYTHON", "/opt/python-3.15/bin/python3");
    }

    private static Path interpreter(String name, String variable, String usualPath) {
        Path program = Path.of(System.getenv().getOrDefault(variable, usualPath));
        return Programs.require(name, Optional.of(program).filter(Files::isExecutable));
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        return new DriverProgram(
                List.of(
                        install(oldest(), "cbor2").toString(),
                        sources().resolve("tests/driver.py").toString()),
                variables());
    }

    /** Returns a command of the newest Python in the SDK's folder. It can import the SDK, and the tools of the tests. */
    public Command python(Object... arguments) throws Exception {
        return withTools(newest()).arguments(arguments);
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
