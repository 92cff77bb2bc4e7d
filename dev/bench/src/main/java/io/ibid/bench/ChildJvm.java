package io.ibid.bench;

import io.ibid.peer.runtime.folder.StoreKind;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A program of this module in a JVM like this one. Its errors go to this JVM's stderr. */
public final class ChildJvm extends ChildProgram {

    /** @param options for the JVM */
    public ChildJvm(Class<?> program, List<String> options, Object... arguments) throws IOException {
        this(System.getProperty("java.class.path"), program, options, arguments);
    }

    public ChildJvm(String classPath, Class<?> program, List<String> options, Object... arguments) throws IOException {
        super("the process of " + program.getSimpleName(), builder(classPath, program, options, arguments));
    }

    private static ProcessBuilder builder(
            String classPath, Class<?> program, List<String> options, Object... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (flag.startsWith("--")) { // newer JDKs need these to load native code
                command.add(flag);
            }
        }
        command.addAll(options);
        command.addAll(List.of("-Dibid.log=WARN", "-cp", classPath, program.getName()));
        for (Object argument : arguments) {
            command.add(argument.toString());
        }
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().remove(StoreKind.VARIABLE); // it would win over the store that a row names
        return builder;
    }
}
