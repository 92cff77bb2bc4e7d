package io.ibid.bench;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How a program of this module is started in a JVM like this one. */
public final class ChildJava {

    private ChildJava() {}

    public static List<String> command(Class<?> program, List<String> options, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (flag.startsWith("--")) { // what newer JDKs want to hear before they load native code
                command.add(flag);
            }
        }
        command.addAll(options);
        command.addAll(List.of("-Dibid.log=WARN", "-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(List.of(arguments));
        return command;
    }
}
