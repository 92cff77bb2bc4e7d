package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;

/** The modules of the build, and the files from which each is built. */
final class Reactor {
    /** The files that configure every module. */
    static final List<FileSet> CONFIGURATION =
            List.of(FileSet.of("pom.xml"), FileSet.of("LICENSE"), new FileSet(".mvn/", "[^/]*|javac/.*"));

    /** The folder of the module that only runs the formatter. */
    static final String FORMATTER = ".mvn/format";

    private final Map<String, MavenModule> byArtifact = new LinkedHashMap<>();

    /** Reads the modules of every build, and those that the profiles of the root pom add. */
    Reactor(Path root, Set<String> profiles) throws IOException {
        XmlElement pom = XmlElement.read(root.resolve("pom.xml"));
        addModules(root, pom);
        for (XmlElement profile : pom.descendants("profile")) {
            if (profiles.contains(profile.text("id"))) {
                addModules(root, profile);
            }
        }
    }

    private void addModules(Path root, XmlElement owner) throws IOException {
        for (XmlElement folder :
                owner.child("modules").map(list -> list.descendants("module")).orElse(List.of())) {
            if (!folder.text().startsWith(".mvn/")) { // those modules are tools of the build
                MavenModule module = MavenModule.read(root, folder.text());
                byArtifact.put(module.artifact(), module);
            }
        }
    }

    List<MavenModule> modules() {
        return List.copyOf(byArtifact.values());
    }

    /** Returns the module with all that Maven's {@code -am} builds for it. */
    Set<MavenModule> withUpstream(MavenModule module) {
        return Closure.of(List.of(module), each -> resolve(each.allDependencies()));
    }

    /** Returns the files on which the module's jar depends. */
    Set<FileSet> mainInputs(MavenModule module) {
        Set<FileSet> inputs = new HashSet<>(CONFIGURATION);
        for (MavenModule used : Closure.of(List.of(module), each -> resolve(each.dependencies()))) {
            inputs.add(used.mainFiles());
            inputs.addAll(used.reads());
        }
        return inputs;
    }

    /** Returns the files on which the jars on the class path of the module's tests depend. */
    Set<FileSet> classPathInputs(MavenModule module) {
        Set<FileSet> inputs = mainInputs(module);
        resolve(module.testDependencies()).forEach(used -> inputs.addAll(mainInputs(used)));
        return inputs;
    }

    /** Returns the files on which the module's jar and its compiled tests depend. */
    Set<FileSet> allInputs(MavenModule module) {
        Set<FileSet> inputs = classPathInputs(module);
        inputs.add(module.testFiles());
        return inputs;
    }

    /**
     * Returns whether the module's jar depends on one of the files, or its tests use that file's module directly. Tests
     * that only start the command line thus do not count as dependents of everything in it.
     */
    boolean isDependent(MavenModule module, NavigableSet<String> files) {
        Set<FileSet> inputs = mainInputs(module);
        resolve(module.testDependencies()).forEach(used -> inputs.add(used.mainFiles()));
        return FileSet.containAny(inputs, files);
    }

    private List<MavenModule> resolve(List<String> artifacts) {
        return byArtifact.values().stream()
                .filter(module -> artifacts.contains(module.artifact()))
                .toList();
    }
}
