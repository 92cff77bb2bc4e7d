package io.ibid.web.compiler;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmFunctionReference;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmUnreachable;

/**
 * Shrinks the download. TeaVM gives each class a function that tests whether an object is its instance. No source can
 * name the class of a lambda, so those thousands of classes share one such function, which traps.
 */
final class LambdaTypeTests {
    private LambdaTypeTests() {}

    /** @param start the function that sets up the classes */
    static void remove(WasmModule module, WasmFunction start) {
        Set<WasmFunction> replaced = new HashSet<>();
        @Nullable WasmFunction shared = null;
        for (WasmInstruction instruction : start.getBody()) {
            if (instruction instanceof WasmFunctionReference reference && isOfLambda(reference.getFunction())) {
                replaced.add(reference.getFunction());
                if (shared == null) {
                    shared = addTrap(module, reference.getFunction());
                }
                reference.setFunction(shared);
            }
        }
        module.functions.removeIf(replaced::contains);
    }

    private static boolean isOfLambda(WasmFunction function) {
        return function.getName().contains("$lambda$") && function.getName().endsWith("@isSupertypes");
    }

    private static WasmFunction addTrap(WasmModule module, WasmFunction model) {
        WasmFunction trap = new WasmFunction(model.getType());
        trap.setName("lambda@isSupertypes");
        trap.setReferenced(true);
        trap.getBody().add(new WasmUnreachable());
        module.functions.add(trap);
        return trap;
    }
}
