package io.ibid.bridge;

import io.ibid.testkit.Command;
import java.io.IOException;
import java.nio.file.Path;

/** One build of the library, with the compiler and the launcher of its platform. */
public interface CTarget {
    /** Compiles a file against the library, and returns the program, whose name may have got an extension. */
    Path compile(Path source, Path program) throws IOException, InterruptedException;

    Command command(Path program) throws IOException, InterruptedException;

    /** Returns the name by which a program finds a file of this machine. */
    default String nameOf(Path file) {
        return file.toString();
    }
}
