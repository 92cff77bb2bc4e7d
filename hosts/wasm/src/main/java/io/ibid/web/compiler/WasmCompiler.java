package io.ibid.web.compiler;

import io.ibid.core.value.Sha256;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.teavm.model.ClassHierarchy;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderSource;
import org.teavm.model.PreOptimizingClassHolderSource;
import org.teavm.model.ReferenceCache;
import org.teavm.parsing.ClasspathClassHolderSource;
import org.teavm.parsing.resource.ResourceProvider;
import org.teavm.vm.MemoryBuildTarget;
import org.teavm.vm.TeaVM;
import org.teavm.vm.TeaVMBuilder;
import org.teavm.vm.TeaVMOptimizationLevel;

/**
 * Writes {@code ibid.wasm} and its loader {@code runtime.js}, and fails if reachable code calls anything that is
 * missing.
 */
public final class WasmCompiler {
    private static final String WASM = "ibid.wasm";

    private WasmCompiler() {}

    /**
     * Compiles the main class in the first argument into the folder in the second. It compiles from its own class path,
     * and does nothing if that has not changed.
     */
    public static void main(String[] arguments) throws IOException {
        List<File> classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(File::new)
                .map(WasmCompiler::unlowered)
                .toList();
        Path folder = Path.of(arguments[1]);
        boolean keepsNames = Boolean.getBoolean("ibid.wasm.names");
        String inputs = arguments[0] + " " + keepsNames + " " + Runtime.version() + " " + hash(classPath) + " ";
        List<File> outputs = Stream.of(WASM, "runtime.js", "runtime.d.ts")
                .map(name -> folder.resolve(name).toFile())
                .toList();
        Path stamp = folder.resolve("stamp");
        if (!Files.exists(stamp) || !Files.readString(stamp).equals(inputs + hash(outputs))) {
            compile(arguments[0], folder, classPath, TeaVMOptimizationLevel.ADVANCED, keepsNames);
            Files.writeString(stamp, inputs + hash(outputs));
        }
    }

    /** A lowered jar joins the lambdas of a package in one class, so one of them would make all reachable. */
    private static File unlowered(File entry) {
        File original = new File(entry.getParentFile(), "unlowered/" + entry.getName());
        return original.isFile() ? original : entry;
    }

    private static String hash(List<File> roots) throws IOException {
        MessageDigest digest = Sha256.digest();
        for (File root : roots) {
            try (Stream<Path> files = root.exists() ? Files.walk(root.toPath()) : Stream.empty()) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    digest.update(Files.readAllBytes(file));
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Returns the finished compiler, which knows what is reachable. */
    public static TeaVM compile(
            String mainClass, Path folder, List<File> classPath, TeaVMOptimizationLevel level, boolean keepsNames)
            throws IOException {
        try (ResourceProvider resources = ResourceProvider.ofClassPath(classPath)) {
            ClassLoader loader = WasmCompiler.class.getClassLoader();
            ReferenceCache references = new ReferenceCache();
            Scripts scripts = new Scripts();
            ClassHolderSource parsed = new ClasspathClassHolderSource(resources, references, new ClassStandIns(loader));
            ClassHierarchy hierarchy = new ClassHierarchy(parsed);
            MethodStandIns standIns = new MethodStandIns(parsed);
            ClassHolderSource classes = name -> {
                ClassHolder type = parsed.get(name);
                if (type != null) {
                    standIns.apply(type);
                    LibraryPatches.apply(type, hierarchy);
                    SingleThread.apply(type);
                    TrapChecks.insert(type);
                    scripts.extract(type);
                }
                return type;
            };
            StrictTarget target = new StrictTarget(keepsNames);
            TeaVM vm = new TeaVMBuilder(target)
                    .setClassLoader(loader)
                    .setReferenceCache(references)
                    .setResourceProvider(resources)
                    .setClassSource(new PreOptimizingClassHolderSource(classes))
                    .setStrict(true)
                    .build();
            vm.setOptimizationLevel(level);
            vm.installPlugins();
            vm.add(RecordMethods.BOOTSTRAP, new RecordMethods());
            vm.setEntryPoint(mainClass);
            MemoryBuildTarget output = new MemoryBuildTarget();
            vm.build(output, WASM);
            Problems.requireNone(vm);
            String runtime = read(resources, "runtime.js");
            Problems.requireImports(target.module(), runtime);
            byte[] wasm = output.getContent(WASM);
            Files.createDirectories(folder);
            Files.write(folder.resolve(WASM), wasm);
            Files.writeString(folder.resolve("runtime.js"), runtime + scripts.usedBy(wasm));
            Files.writeString(folder.resolve("runtime.d.ts"), read(resources, "runtime.d.ts"));
            return vm;
        }
    }

    private static String read(ResourceProvider resources, String name) throws IOException {
        try (InputStream in =
                resources.getResource("io/ibid/web/compiler/" + name).open()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
