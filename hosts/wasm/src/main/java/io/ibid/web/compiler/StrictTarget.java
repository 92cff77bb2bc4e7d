package io.ibid.web.compiler;

import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.TeaVMWasmGCHost;
import org.teavm.backend.wasm.WasmGCTarget;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.model.Instruction;
import org.teavm.model.MethodReader;
import org.teavm.model.Program;
import org.teavm.model.instructions.InitClassInstruction;
import org.teavm.model.transformation.ClassInitInsertion;
import org.teavm.vm.TeaVMTargetController;

/**
 * TeaVM's Wasm GC back end, with its checks of nulls, bounds and casts, and with the class initializations that its
 * optimizer drops.
 */
// TeaVM finds its plug-ins by the interfaces that the class itself declares.
final class StrictTarget extends WasmGCTarget implements TeaVMWasmGCHost {
    private @Nullable WasmModule module;
    private @Nullable ClassInitInsertion initializations;
    private Predicate<String> isInitializedLazily = name -> true;

    StrictTarget(boolean keepsNames) {
        setStrict(true);
        setObfuscated(!keepsNames);
        contributeToCodeGen((context, registry) -> module = context.module());
        contributeToCodeGen((context, registry) -> context.initializerRegistry().register(start -> {
            StartFunction.split(context.module(), start);
            RecursiveClasses.separate(context.module());
        }));
    }

    @Override
    public void setController(TeaVMTargetController controller) {
        super.setController(controller);
        initializations = new ClassInitInsertion(controller.getDependencyInfo().getClassSource());
        isInitializedLazily = controller.getClassInitializerInfo()::isDynamicInitializer;
    }

    /**
     * The optimizer takes a type for initialized after any call of one of its methods. That is wrong for an interface,
     * and in a handler of an exception that came before the call. A static field would then be read as null.
     */
    @Override
    public void afterOptimizations(Program program, MethodReader method) {
        super.afterOptimizations(program, method);
        NullCheckPhis.remove(program);
        Objects.requireNonNull(initializations).apply(method, program);
        for (Instruction instruction : Instructions.of(program)) {
            if (instruction instanceof InitClassInstruction init && !isInitializedLazily.test(init.getClassName())) {
                init.delete();
            }
        }
        ArrayLiterals.keepOrder(program);
    }

    WasmModule module() {
        return Objects.requireNonNull(module, "nothing is compiled yet");
    }
}
