package io.ibid.suite;

import java.util.Set;
import java.util.stream.Stream;

/**
 * A test class with all on which its result depends.
 *
 * @param reads the files that it reads at run time, such as pages and the folders of SDKs
 * @param inputs those files, with the sources of everything on its class path
 * @param builds the modules that must be built for it
 * @param literals the strings in it and in the classes that it uses, among which are the names of its programs
 * @param tags the tags of the whole class
 */
record TestClass(
        MavenModule module,
        String path,
        Set<FileSet> reads,
        Set<FileSet> inputs,
        Set<MavenModule> builds,
        Set<String> literals,
        Set<String> tags) {
    /** Returns the qualified name. */
    String name() {
        return path.replaceFirst(".*/src/test/\\w+/(.*)\\.\\w+", "$1").replace('/', '.');
    }

    boolean isIn(String... filesOrFolders) {
        return Stream.of(filesOrFolders).anyMatch(start -> (path + "/").startsWith(start + "/"));
    }

    /** Returns whether its counts or parameters grow with {@code --long}. */
    boolean isScaled() {
        return literals.contains("ibid.long");
    }

    /** Returns whether a long run of it has inputs that no hash covers: new seeds, or a clone of the last commit. */
    boolean hasUntrackedInputs() {
        return path.matches(".*(FreshStorms|Jazzer)Test\\.java") || literals.contains(".git");
    }
}
