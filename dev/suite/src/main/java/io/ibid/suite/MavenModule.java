package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A module, as its pom describes it.
 *
 * @param dependencies the artifacts of this project that the main code or a plugin uses
 * @param testDependencies those that only the tests use
 * @param reads the files outside the folder that the build reads, from the property {@code ibid.reads}
 */
record MavenModule(
        String folder, String artifact, List<String> dependencies, List<String> testDependencies, List<FileSet> reads) {
    static MavenModule read(Path root, String folder) throws IOException {
        XmlElement pom = XmlElement.read(root.resolve(folder).resolve("pom.xml"));
        List<String> dependencies = new ArrayList<>();
        List<String> testDependencies = new ArrayList<>();
        for (XmlElement dependency : pom.descendants("dependency")) {
            if (dependency.text("groupId").equals("io.ibid")) {
                (dependency.text("scope").equals("test") ? testDependencies : dependencies)
                        .add(dependency.text("artifactId"));
            }
        }
        List<FileSet> reads = pom.descendants("ibid.reads").stream()
                .flatMap(property -> Stream.of(property.text().split("\\s+")))
                .map(FileSet::of)
                .toList();
        return new MavenModule(folder, pom.text("artifactId"), dependencies, testDependencies, reads);
    }

    List<String> allDependencies() {
        return Stream.concat(dependencies.stream(), testDependencies.stream()).toList();
    }

    FileSet mainFiles() {
        return new FileSet(folder + "/", "(?!src/test/|README\\.md).*");
    }

    FileSet testFiles() {
        return FileSet.of(folder + "/src/test");
    }

    /** Returns the sources in Java and Kotlin of {@code main} or of {@code test}. */
    FileSet sources(String sourceSet) {
        return new FileSet(folder + "/src/" + sourceSet + "/", "(java|kotlin)/.*\\.(java|kt)");
    }

    /** Returns the resources and shared classes of the tests. Any Kotlin file can have functions for the others. */
    FileSet testSupport() {
        return new FileSet(folder + "/src/test/", "(?!java/.*Test\\.java).*");
    }
}
