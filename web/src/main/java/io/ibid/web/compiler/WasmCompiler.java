package io.ibid.web.compiler;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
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

/** Writes {@code ibid.wasm} and its loader {@code runtime.js}, and fails if reachable code calls anything that is missing. */
public final class WasmCompiler {
    private static final String WASM = "ibid.wasm";

    private WasmCompiler() {}

    /** Arguments: the main class, the output folder, and the class path. With {@code -Dibid.wasm.names=true}, stack traces name methods. */
    public static void main(String[] arguments) throws IOException {
        List<File> classPath =
                Stream.of(arguments[2].split(File.pathSeparator)).map(File::new).toList();
        compile(
                arguments[0],
                Path.of(arguments[1]),
                classPath,
                TeaVMOptimizationLevel.ADVANCED,
                Boolean.getBoolean("ibid.wasm.names"));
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
            MethodStandIns standIns = new MethodStandIns(parsed);
            ClassHolderSource classes = name -> {
                ClassHolder type = parsed.get(name);
                if (type != null) {
                    standIns.apply(type);
                    TrapChecks.insert(type);
                    scripts.extract(type);
                }
                return type;
            };
            TeaVM vm = new TeaVMBuilder(new StrictTarget(keepsNames))
                    .setClassLoader(loader)
                    .setReferenceCache(references)
                    .setResourceProvider(resources)
                    .setClassSource(new PreOptimizingClassHolderSource(classes))
                    .setStrict(true)
                    .build();
            vm.setOptimizationLevel(level);
            vm.installPlugins();
            vm.setEntryPoint(mainClass);
            MemoryBuildTarget output = new MemoryBuildTarget();
            vm.build(output, WASM);
            Problems.requireNone(vm);
            byte[] wasm = output.getContent(WASM);
            Files.createDirectories(folder);
            Files.write(folder.resolve(WASM), wasm);
            Files.writeString(folder.resolve("runtime.js"), read(resources, "runtime.js") + scripts.usedBy(wasm));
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
